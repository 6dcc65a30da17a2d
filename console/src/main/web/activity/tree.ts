import type { LockNode, Session } from "../api/types";

/** A chain of row locks can be hundreds deep, and a screen has room for few levels. */
export const DEEPEST = 4;

export interface Branch extends LockNode {
  /** Absent for a prepared transaction, and for a session that ended while the server was read. */
  session?: Session;
  waiters: Branch[];
}

/** Nests the server's list. Sessions below `DEEPEST` are listed at that depth, each after the one that blocks it. */
export function branchesOf(nodes: LockNode[], sessions: Session[]): Branch[] {
  const byPid = new Map(sessions.map((session) => [session.pid, session]));
  const causes: Branch[] = [];
  const lists = [causes];
  for (const node of nodes) {
    const level = Math.min(node.depth, DEEPEST);
    const branch: Branch = { ...node, session: byPid.get(node.pid), waiters: [] };
    lists[level]?.push(branch);
    lists[level + 1] = branch.waiters;
  }
  return blockersFirst(causes);
}

/** Only the start of a long list is shown, and those that block others belong there. */
function blockersFirst(branches: Branch[]): Branch[] {
  if (branches[0]?.depth === DEEPEST) return branches;
  return branches
    .map((branch) => ({ ...branch, waiters: blockersFirst(branch.waiters) }))
    .sort((a, b) => b.behind - a.behind);
}

/** The wanted sessions, and those between them and their cause. */
export function pruned(branches: Branch[], wanted: (session: Session) => boolean): Branch[] {
  return branches
    .map((branch) => ({ ...branch, waiters: pruned(branch.waiters, wanted) }))
    .filter(({ session, waiters }) => waiters.length > 0 || (session && wanted(session)));
}

const below = ({ waiters }: Branch): Branch[] => waiters.flatMap((waiter) => [waiter, ...below(waiter)]);

/** When the longest wait behind a cause began. */
export function waitingSince(cause: Branch): string | undefined {
  const starts = below(cause).flatMap(({ session }) => session?.lock?.since ?? []);
  return starts.sort((a, b) => Date.parse(a) - Date.parse(b))[0];
}
