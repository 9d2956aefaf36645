/**
 * A specification in the style of TLA+, whose actions read a growing set of messages. Hardly any call has the same
 * input as another, so Synod's caches do not help. These files are JavaScript, so that no side pays for a loader.
 */

export const NODES = [0, 1, 2];

export const initial = { messages: [], nodes: NODES.map(() => ({ promised: 0, voted: 0 })) };

const text = ({ type, from, ballot }) => `${type} ${from} ${ballot}`;
const plus = (messages, message) => [...messages, message].sort((a, b) => (text(a) < text(b) ? -1 : 1));
const count = (messages, type, ballot) =>
  messages.filter((each) => each.type === type && each.ballot === ballot).length;

/** Returns the states that one step of a node leads to. */
export function steps({ messages, nodes }, me) {
  const node = nodes[me];
  const found = [];
  const go = (change, type, ballot) => {
    const message = { type, from: me, ballot };
    if (messages.some((each) => text(each) === text(message))) return;
    found.push({ nodes: nodes.with(me, { ...node, ...change }), messages: plus(messages, message) });
  };
  go({}, "prepare", me + 1);
  if (count(messages, "promise", me + 1) >= 2) go({}, "accept", me + 1);
  for (const { type, ballot } of messages) {
    if (type === "prepare" && ballot > node.promised) go({ promised: ballot }, "promise", ballot);
    if (type === "accept" && ballot >= node.promised) go({ promised: ballot, voted: ballot }, "vote", ballot);
  }
  return found;
}
