/**
 * Symmetry reduction, for `--reduce` (reduction.ts). One representative state is stored for all states that differ from
 * it only by a permutation of symmetric nodes. Those states are its symmetric images (automorphism.ts). An *orbit* is a
 * set of nodes that are symmetric to each other.
 *
 * Symmetry is assumed, and checked against everything that the nodes do during the search (automorphism.ts). If it is
 * refuted, the search starts a new reduction round. Properties may distinguish between the nodes, so they are evaluated
 * on every image.
 */
import type { PropertyEvaluator } from "../evaluation/evaluator.ts";
import type { StateSpace } from "../state-space.ts";
import { AsymmetryError, Automorphism } from "./automorphism.ts";
import { Permutations, type StateSequence } from "./permutations.ts";
import type { ReactionRecorder } from "./reactions.ts";
import { findTranspositions } from "./transpositions.ts";

/** Up to this many permutations, evaluating every image is cheaper than deduplicating by what properties can see. */
const MAX_EXHAUSTIVE = 24;

/** The maximum number of image keys cached (tens of megabytes). Beyond that, the cache is cleared. */
const MAX_KEYS = 1 << 18;

/** Returns the system's candidate symmetry, if any. `differences` collects the reason why each pair is asymmetric. */
export function findSymmetry<State>(reactions: ReactionRecorder, differences: Map<string, string>) {
  // An `Automorphism` compares the initial states at once. If a pair differs there, try again without that pair.
  for (;;) {
    const { transpositions, ...nodes } = findTranspositions(reactions.space.system, differences);
    if (transpositions.length === 0) return undefined;
    const automorphisms = transpositions.map((each) => new Automorphism(each, reactions));
    const countBefore = differences.size;
    recordDifferences(automorphisms, differences);
    if (differences.size === countBefore) return new NodeSymmetry<State>(reactions, automorphisms, nodes, differences);
  }
}

function recordDifferences(automorphisms: readonly Automorphism[], differences: Map<string, string>): void {
  for (const { transposition, difference } of automorphisms)
    if (difference !== undefined) differences.set(transposition.pair, difference);
}

/** The names of the symmetric nodes, grouped by orbit, and of those that the size limit has left out. */
type SymmetricNodes = Pick<ReturnType<typeof findTranspositions>, "orbits" | "leftOut">;

export class NodeSymmetry<State> {
  readonly nodes: SymmetricNodes;
  readonly permutations: Permutations;
  private readonly space: StateSpace<unknown>;
  private readonly automorphisms: readonly Automorphism[];
  private readonly differences: Map<string, string>;
  /** Compares all recorded reactions with their images. Throws AsymmetryError on a mismatch. */
  private readonly compareAll: () => void;
  private isRefuted = false;
  /** Set by the search at the start of each round. */
  private evaluator!: PropertyEvaluator<State>;
  /** The keys of the images already evaluated, kept separately for states, for steps and for each goal. */
  private readonly evaluated = new Map<string, Set<string>>();
  /** The components that make up those keys, and how many places properties had read when they were chosen. */
  private keyComponents: readonly number[] = [];
  private placeCount = 0;
  /** Scratch space for the ids of a step, the ids of one of its images, and that image's packed rows. */
  private readonly step: StateSequence;
  private readonly imageIds: StateSequence;
  private rows = new Int32Array(0);

  constructor(
    reactions: ReactionRecorder,
    automorphisms: readonly Automorphism[],
    nodes: SymmetricNodes,
    differences: Map<string, string>,
  ) {
    const { space } = reactions;
    this.space = space;
    this.automorphisms = automorphisms;
    this.nodes = nodes;
    this.differences = differences;
    // A live log of reactions. Each is compared only once.
    const recorded = reactions.startRecording();
    let compared = 0;
    this.compareAll = () => {
      // Comparing a reaction may append more reactions to the array.
      while (compared < recorded.length) {
        const observation = recorded[compared++]!;
        for (const each of automorphisms) each.compare(observation);
      }
      for (const { difference } of automorphisms) if (difference !== undefined) throw new AsymmetryError(difference);
    };
    this.permutations = new Permutations(automorphisms, this.compareAll);
    this.step = [new Int32Array(space.domains.length), new Int32Array(space.domains.length)];
    this.imageIds = this.step.map((ids) => ids.slice());
    // The results of updates, such as those of observers, must be symmetric too.
    space.operations.onComputed = reactions.recordResult;
  }

  /** Whether the symmetry holds for all reactions recorded so far. */
  get holds(): boolean {
    this.catchAsymmetry(this.compareAll);
    return !this.isRefuted;
  }

  /** Sets the evaluator for a new round. Images evaluated in earlier rounds will be evaluated again. */
  setEvaluator(evaluator: PropertyEvaluator<State>): void {
    this.evaluator = evaluator;
    this.evaluated.clear();
  }

  get evaluatesSteps(): boolean {
    return this.evaluator.evaluatesSteps;
  }

  /** Replaces a state's ids with those of its representative, and returns whether they changed. */
  canonicalise(ids: Int32Array): boolean {
    return this.catchAsymmetry(() => this.permutations.canonicalise(ids)) ?? false;
  }

  /** Computes the images of a state that is about to be evaluated. */
  computeImages(ids: Int32Array): void {
    this.catchAsymmetry(() => this.permutations.computeImages(ids));
  }

  /**
   * Runs a function that may detect an asymmetry. If it does, records all differences found and marks the symmetry as
   * refuted. From then on, it runs nothing and returns undefined.
   */
  private catchAsymmetry<T>(run: () => T): T | undefined {
    try {
      return this.isRefuted ? undefined : run();
    } catch (thrown) {
      if (!(thrown instanceof AsymmetryError)) throw thrown;
      recordDifferences(this.automorphisms, this.differences);
      this.isRefuted = true;
      return undefined;
    }
  }

  /** Returns the images of a run that differ in their last step, given the ids of the run's states. */
  generateImages(run: StateSequence): Generator<StateSequence> {
    return this.permutations.generateImages(run, (each) => each.slice(-2).join());
  }

  /** Evaluates the other states that a new state represents. Returns whether an invariant is newly violated. */
  evaluateState(state: number, rows: Int32Array, base: number): boolean {
    const { evaluator, space } = this;
    let isViolated = false;
    const ids = space.layout.unpack(rows, base, this.step[0]);
    this.evaluateOthers("states", [ids], (imageRows) => {
      // The state itself has been evaluated, so only properties that read where the image differs need to run.
      const affected = evaluator.findAffectedParts(imageRows, 0, rows, base);
      if (evaluator.evaluateState(state, imageRows, 0, affected)) isViolated = true;
    });
    return isViolated;
  }

  /**
   * Evaluates the other images of the step from number `state` in `states` to the row at `rows[base]`, which has not
   * yet been replaced by its representative. Returns whether a step property is newly violated.
   */
  evaluateStep(state: number, states: Int32Array, rows: Int32Array, base: number): boolean {
    const { evaluator, space, step } = this;
    const { words } = space.layout;
    space.layout.unpack(states, state * words, step[0]);
    space.layout.unpack(rows, base, step[1]);
    let isViolated = false;
    this.evaluateOthers("steps", step, (imageRows) => {
      // `imageRows` holds two rows: the source of the step at offset 0, and its target at offset `words`. Each row is
      // passed as an array and an offset. `findAffectedParts` takes the target first, and `evaluateStep` the source.
      const affected = evaluator.findAffectedParts(imageRows, words, imageRows, 0);
      if (evaluator.evaluateStep(state, imageRows, 0, imageRows, words, affected)) isViolated = true;
    });
    return isViolated;
  }

  /** Checks that a goal agrees on all images of a state, since reachability is decided on the representative alone. */
  checkGoalIsSymmetric(
    goal: string,
    rows: Int32Array,
    base: number,
    classify: (rows: Int32Array, base: number) => string,
  ): void {
    const kind = classify(rows, base);
    this.evaluateOthers(`goal ${goal}`, [this.space.layout.unpack(rows, base, this.step[0])], (imageRows) => {
      if (this.isRefuted || classify(imageRows, 0) === kind) return;
      this.isRefuted = true;
      // It is not known which pair of nodes the goal distinguishes, so all are ruled out. The keys must match the
      // labels that transpositions.ts looks up, such as `server 0 and server 1`. Any surplus keys match no label.
      const { orbits } = this.nodes;
      const pairs = orbits.flatMap((orbit) => orbit.flatMap((one) => orbit.map((other) => `${one} and ${other}`)));
      for (const pair of pairs) this.differences.set(pair, `${pair} are not symmetric for ${goal}`);
    });
  }

  /**
   * Calls `evaluate` on each image of `ends` (one state, or both ends of a step) other than `ends` itself, with the
   * states packed into consecutive rows. `category` names the set of keys in `evaluated` to use.
   */
  private evaluateOthers(category: string, ends: StateSequence, evaluate: (rows: Int32Array) => void): void {
    const { permutations, space, imageIds } = this;
    const { words } = space.layout;
    if (this.rows.length < 2 * words) this.rows = new Int32Array(2 * words);
    const evaluateOne = (ids: StateSequence) => {
      for (let end = 0; end < ends.length; end++) space.layout.pack(ids[end]!, this.rows, end * words);
      evaluate(this.rows);
    };
    if (permutations.count > MAX_EXHAUSTIVE) return this.evaluateUnseen(category, ends, evaluateOne);
    for (let permutation = 1; permutation < permutations.count; permutation++) {
      for (let end = 0; end < ends.length; end++) permutations.apply(permutation, ends[end]!, imageIds[end]!);
      evaluateOne(imageIds);
    }
  }

  /**
   * Like `evaluateOthers`, but skips images that no property can distinguish from one already evaluated.
   *
   * An image is keyed by its ids in the components that any property has read, and in their counterparts at symmetric
   * nodes. A permutation moves those components only among themselves, so states with equal keys have images with equal
   * keys. If the key of `ends` is known, all its images have therefore been evaluated.
   */
  private evaluateUnseen(category: string, ends: StateSequence, evaluate: (ids: StateSequence) => void): void {
    const { evaluated, permutations } = this;
    const { places } = this.space.projections;
    const computeKey = (each: StateSequence) => {
      // Encode each id as two characters. This runs for every image, and joining numbers is slow.
      const codes: number[] = [];
      for (const ids of each) for (const at of this.keyComponents) codes.push(ids[at]! >>> 16, ids[at]! & 0xffff);
      return String.fromCharCode(...codes);
    };
    // Repeat if a property started reading new places, since that may distinguish more images.
    do {
      if (this.placeCount < places.length) {
        this.placeCount = places.length;
        this.keyComponents = permutations.uniteOrbits(places.map(({ component }) => component));
        evaluated.clear();
      }
      const keys = evaluated.getOrInsertComputed(category, () => new Set());
      if (keys.size > MAX_KEYS) keys.clear();
      if (keys.has(computeKey(ends))) return;
      // `generateImages` skips the images whose keys are in `keys`, and adds the new keys. It yields `ends` first.
      for (const each of permutations.generateImages(ends, computeKey, keys)) if (each !== ends) evaluate(each);
    } while (this.placeCount < places.length);
  }
}
