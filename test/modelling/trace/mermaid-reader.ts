// Reads a diagram with Mermaid's own parser.
import mermaid from "mermaid";

export interface Drawn {
  readonly participants: readonly string[];
  /** The arrows and notes, in order. */
  readonly signals: readonly { readonly kind: "arrow" | "lost" | "dotted" | "note"; readonly text: string }[];
}

interface SequenceModel {
  readonly participants: readonly { readonly label: string }[];
  readonly statements: readonly { readonly kind: string; readonly arrow?: string; readonly text: string }[];
}

const KINDS: Readonly<Record<string, Drawn["signals"][number]["kind"]>> = {
  solid: "arrow",
  dotted: "dotted",
  note: "note",
  solid_cross: "lost",
};

/** Throws Mermaid's own error if the diagram cannot be parsed. */
export async function drawn(text: string): Promise<Drawn> {
  // GitHub and other sites do not render longer diagrams.
  if (text.length > 50_000) throw new Error("Mermaid draws no more than 50,000 characters");
  const { diagramType, parse } = await mermaid.prepare(text);
  if (diagramType !== "sequence") throw new Error(`a ${diagramType} diagram`);
  const { participants, statements } = parse.model as SequenceModel;
  return {
    participants: participants.map(({ label }) => decoded(label)),
    signals: statements.map((each) => {
      const kind = KINDS[each.arrow ?? each.kind];
      if (kind === undefined) throw new Error(`a line of kind ${each.arrow ?? each.kind}: ${each.text}`);
      return { kind, text: decoded(each.text) };
    }),
  };
}

/** Mermaid stores entities such as `#60;` in this form until it renders them. */
function decoded(text: string): string {
  return text.replaceAll(/&#(\d+);/g, (_, code: string) => String.fromCodePoint(Number(code)));
}
