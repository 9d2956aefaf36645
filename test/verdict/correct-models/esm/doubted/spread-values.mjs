// The parameter values are spread into the system and its faults.
import { defineModel, integer } from "synod";
import { lockSystem, mutualExclusion } from "../lock.mjs";

export default defineModel({
  name: "spread-values",
  about: "a lock server",
  parameters: {
    loss: integer({ default: 1, min: 0, max: 3, about: "the number of loss" }),
    clients: integer({ default: 2, min: 0, max: 3, about: "the number of clients" }),
  },
  build: (values) => ({ system: lockSystem({ ...values, faults: { ...values } }), properties: [mutualExclusion] }),
});
