/**
 * The entry point `synod/properties`. Its contents are listed in properties/index.ts. It is outside that directory
 * because some released names now live beside the models that need them, and properties/ imports no model.
 */

export * from "../../properties/index.ts";
export * from "./deprecated.ts";
