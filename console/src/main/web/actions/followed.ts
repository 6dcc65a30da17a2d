// Commands whose dialog was closed before it could show their end. They outlive the page that sent them, but not a reload.
import { useSyncExternalStore } from "react";
import type { Answer } from "../api/types";

export interface Followed {
  id: number;
  cluster: string;
  /** The title of its dialog. */
  title: string;
  answer: Promise<Answer>;
}

let commands: Followed[] = [];
let lastId = 0;
const listeners = new Set<() => void>();

function replace(next: Followed[]) {
  commands = next;
  listeners.forEach((listener) => listener());
}

function subscribe(listener: () => void) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export const follow = (command: Omit<Followed, "id">) => replace([...commands, { ...command, id: ++lastId }]);
export const forget = (id: number) => replace(commands.filter((command) => command.id !== id));
export const useFollowed = () => useSyncExternalStore(subscribe, () => commands);
