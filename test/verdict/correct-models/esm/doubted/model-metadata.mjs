// The model and its configurations have metadata fields.
import { defineModel } from "synod";
import { lockSystem, mutualExclusion } from "../lock.mjs";

export default defineModel({
  name: "model-metadata",
  about: "a lock server",
  owner: "storage",
  version: 2,
  description: "Grants a lock to one client at a time.",
  configurations: [
    { name: "", about: "two clients", ticket: "LOCK-12", labels: ["smoke"], notes: "runs on every commit" },
  ],
  build: () => ({ system: lockSystem(), properties: [mutualExclusion] }),
});
