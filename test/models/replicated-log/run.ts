/** A scenario that a test plays in parts, so that it can look at the state between them. */
import { type Built, scenario } from "synod";
import { expect } from "vitest";

interface WithNodes {
  readonly nodes: object;
  readonly network: { all(): readonly { from: string; to: string; message: { type: string } }[] };
}

export class Run<State extends WithNodes> {
  private readonly model: Built<State>;
  private steps = "";

  constructor(model: Built<State>) {
    this.model = model;
  }

  /** The state after the steps so far. */
  get state(): State {
    return scenario(this.model, this.steps).end;
  }

  /** Takes further steps and returns the nodes. Every safety property of the model must hold afterwards. */
  play(...steps: readonly string[]): State["nodes"] {
    this.steps = [this.steps, ...steps].join("\n");
    const { end, violated } = scenario(this.model, this.steps);
    expect(violated).toEqual([]);
    return end.nodes;
  }

  /** Returns the messages of one type that are in flight. */
  inFlight(type: string): object[] {
    return this.state.network.all().flatMap(({ message }) => (message.type === type ? [message] : []));
  }

  /**
   * Asserts that a message is in flight, and that its recipient would ignore it now. The models leave such a message
   * in the network, so its delivery is not an enabled step.
   */
  expectIgnored(delivery: `${string} -> ${string}`): void {
    const deliveries = this.state.network.all().map(({ from, to, message }) => `${from} -> ${to} ${message.type}`);
    expect(deliveries).toContain(delivery);
    expect(() => scenario(this.model, `${this.steps}\n${delivery}`)).toThrow("is not possible");
  }
}
