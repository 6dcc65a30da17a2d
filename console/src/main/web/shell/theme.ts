import { useSyncExternalStore } from "react";

const KEY = "matriarch.theme";
const DARK = "(prefers-color-scheme: dark)";
const system = matchMedia(DARK);
const listeners = new Set<() => void>();

// Chromium sends no change event for a value that was already read from the same list.
const current = () => localStorage.getItem(KEY) ?? (matchMedia(DARK).matches ? "dark" : "light");

function apply() {
  document.documentElement.dataset.theme = current();
  listeners.forEach((listener) => listener());
}

function subscribe(listener: () => void) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

system.addEventListener("change", apply);
apply();

/** "light" or "dark": the system's, until the user chooses. */
export const useTheme = () => useSyncExternalStore(subscribe, current);

export function toggleTheme() {
  localStorage.setItem(KEY, current() === "dark" ? "light" : "dark");
  apply();
}
