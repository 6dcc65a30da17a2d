import { useSyncExternalStore } from "react";

/** As in phone.css. */
const NARROW = "(max-width: 760px)";

function onResize(listener: () => void) {
  window.addEventListener("resize", listener);
  return () => window.removeEventListener("resize", listener);
}

/** For pictures, which a style sheet cannot lay out anew. */
export const useNarrowScreen = () => useSyncExternalStore(onResize, () => matchMedia(NARROW).matches);
