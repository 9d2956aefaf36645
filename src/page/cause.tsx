/** Shows the step that a bug changes, comparing its actual effect with its effect without the bug. */
import type { Cause as Step } from "../report/page/picture.ts";
import { Text } from "./value.tsx";

export function Cause({ step, event, isNext = false, happened, expected, isSufficient = false, revision }: Step) {
  return (
    <section class="cause" aria-label={isSufficient ? "Cause" : "Difference"}>
      {isNext && (
        <p>
          What could follow: <Text text={event} limit={300} />
        </p>
      )}
      <table>
        <thead>
          <tr>
            <th scope="col">✗ What happened</th>
            <th scope="col">✓ Expected{revision !== undefined && `, as in ${revision}`}</th>
          </tr>
        </thead>
        <tbody>
          <tr>
            {[happened, expected].map((texts, side) => (
              <td key={side}>
                {texts.map((text) => (
                  <div key={text}>
                    <Text text={text} limit={300} />
                  </div>
                ))}
              </td>
            ))}
          </tr>
        </tbody>
      </table>
      {isSufficient && <p>With step {step} as expected, the rest of the run violates no property.</p>}
    </section>
  );
}
