// A model in which an option is misspelt or misplaced must not pass a smaller check than was meant, in strict mode.
import { check, type Model, SynodError } from "synod";
import { beforeAll, describe, expect, test, vi } from "vitest";
import { evaluated, hasOptions, isBranch, MODELS, type Tree } from "./every-option.ts";

type Path = readonly string[];

const at = (tree: Tree, path: Path): Tree => path.reduce((branch, key) => branch[key], tree);

function branchesOf(tree: Tree, path: Path = []): Path[] {
  return isBranch(tree) ? [path, ...Object.keys(tree).flatMap((key) => branchesOf(tree[key], [...path, key]))] : [];
}

function copyOf(tree: Tree): Tree {
  if (!isBranch(tree)) return tree;
  if (Array.isArray(tree)) return tree.map(copyOf);
  return { ...tree, ...Object.fromEntries(Object.entries(tree).map(([key, value]) => [key, copyOf(value)])) };
}

const misspellingsOf = (name: string) => [
  `${name}s`,
  name.slice(0, -1),
  `${name[1]}${name[0]}${name.slice(2)}`,
  `${name[0]?.toUpperCase()}${name.slice(1)}`,
  `${name.slice(0, 2)}${name.slice(1)}`,
];

/** Returns the objects that are one level above and below an object. An array is not a level. */
function neighboursOf(tree: Tree, path: Path): Path[] {
  const objects = branchesOf(tree).filter((each) => !Array.isArray(at(tree, each)));
  const parentOf = (child: Path) =>
    objects.findLast((each) => each.length < child.length && each.every((key, depth) => child[depth] === key));
  const isParent = (parent: Path, child: Path) => parentOf(child)?.join() === parent.join();
  return objects.filter((each) => isParent(each, path) || isParent(path, each));
}

function* variantsOf(tree: Tree): Generator<readonly [change: string, variant: Tree]> {
  for (const path of branchesOf(tree).filter((each) => hasOptions(at(tree, each))))
    for (const option of Object.keys(at(tree, path))) {
      const others = neighboursOf(tree, path).filter((each) => each[path.length] !== option);
      const targets = [
        ...misspellingsOf(option).map((name) => [...path, name]),
        ...others.map((to) => [...to, option]),
      ];
      for (const target of targets.filter((each) => at(tree, each) === undefined)) {
        const variant = copyOf(tree);
        at(variant, target.slice(0, -1))[target.at(-1) as string] = at(variant, path)[option];
        delete at(variant, path)[option];
        yield [`${[...path, option].join(".")} → ${target.join(".")}`, variant];
      }
    }
}

/** Returns what was checked in all configurations, or undefined if any does not pass. */
async function extentOf(tree: Tree): Promise<string | undefined> {
  const extents = [];
  try {
    const model: Model = evaluated(tree);
    for (const { name, simulateOnly } of model.configurations) {
      if (simulateOnly) continue;
      const result = await check(model.configured(name), { engine: "explicit", maxStates: 5_000, strict: true });
      if (!result.asExpected) return undefined;
      const { distinct, generated, zones, assumptions, stages, startsFrom, properties, witnesses } = result;
      const names = [...properties, ...witnesses].map((each) => each.name);
      extents.push({ distinct, generated, zones, assumptions, stages: stages.length, startsFrom, names });
    }
  } catch (thrown) {
    if (thrown instanceof SynodError) return undefined;
    throw thrown;
  }
  return JSON.stringify(extents);
}

beforeAll(() => void vi.spyOn(process, "emitWarning").mockImplementation(() => undefined));

describe.each(Object.entries(MODELS))("a model with %s", (_, tree) => {
  test("passes in no variant with another state space or other properties", async () => {
    const meant = await extentOf(tree);
    expect(meant).toBeDefined();
    const passing: string[] = [];
    let variants = 0;
    for (const [change, variant] of variantsOf(tree)) {
      variants++;
      if (![undefined, meant].includes(await extentOf(variant))) passing.push(change);
    }
    expect(variants).toBeGreaterThan(100);
    expect(passing).toEqual([]);
  });
});
