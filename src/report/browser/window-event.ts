/** Lets a component listen to the window. */
import { useLayoutEffect } from "preact/hooks";

/** The listener is attached before the first paint, so that no key press is missed. */
export function useWindowEvent<Type extends keyof WindowEventMap>(
  type: Type,
  listener: (event: WindowEventMap[Type]) => void,
): void {
  useLayoutEffect(() => {
    addEventListener(type, listener);
    return () => removeEventListener(type, listener);
  });
}
