// A fault budget names a message type that only an extension would use.
import { lockModel, lockSystem, mutualExclusion } from "../lock.mjs";

const faults = { loss: { times: 1, messages: ["grant", "renew"] } };

export default lockModel("budget-for-optional-message", [mutualExclusion], lockSystem({ faults }));
