import assert from "node:assert/strict";
import { test } from "node:test";
import { type Ending, obstacleTo, verbsFor } from "../../main/web/activity/ending";
import { age, secondsOf } from "../../main/web/activity/figures";
import { matches, wayOf } from "../../main/web/activity/sessions";
import { type Branch, branchesOf, pruned } from "../../main/web/activity/tree";
import type { Session } from "../../main/web/api/types";

const EARLY = "2026-01-31T03:00:00Z";
const LATE = "2026-01-31T03:00:05.5Z";

const session = (pid: number, changes: Partial<Session> = {}) =>
  ({
    pid,
    type: "client backend",
    internal: false,
    role: "app",
    database: "shop",
    state: "active",
    backendStart: EARLY,
    transactionStart: EARLY,
    stateChange: EARLY,
    origin: { client: "10.0.0.5:40312", via: [], sharedConnection: false },
    ...changes,
  }) as Session;

const drawn = (branches: Branch[]): string =>
  branches.map(({ pid, waiters }) => (waiters.length > 0 ? `${pid}(${drawn(waiters)})` : pid)).join(" ");

const tree = (...nodes: [pid: number, depth: number, behind: number][]) =>
  branchesOf(
    nodes.map(([pid, depth, behind]) => ({ pid, depth, behind })),
    nodes.flatMap(([pid]) => (pid === 0 ? [] : [session(pid)])),
  );

test("the lock tree is nested, and a waiter that blocks others comes first", () => {
  assert.equal(drawn(tree([1, 0, 3], [2, 1, 0], [3, 1, 1], [4, 2, 0], [0, 0, 1], [5, 1, 0])), "1(3(4) 2) 0(5)");
});

test("a long chain is drawn four levels deep, and loses no session", () => {
  const chain = Array.from({ length: 8 }, (_, depth): [number, number, number] => [depth + 1, depth, 7 - depth]);
  assert.equal(drawn(tree(...chain)), "1(2(3(4(5 6 7 8))))");
});

test("a search keeps the way from a session to its cause", () => {
  const whole = tree([0, 0, 3], [2, 1, 0], [3, 1, 1], [4, 2, 0], [5, 0, 1], [6, 1, 0]);
  assert.equal(drawn(pruned(whole, ({ pid }) => pid === 4)), "0(3(4))");
  assert.ok(matches(session(4, { statement: "UPDATE Orders" }), "orders 10.0.0.5"));
  assert.ok(!matches(session(4, { statement: "UPDATE Orders" }), "orders 10.0.0.6"));
});

test("an unknown client has the address that PostgreSQL sees as its way", () => {
  const peer = "10.0.0.9:5000";
  assert.deepEqual(wayOf(session(1, { peer, origin: { via: [], sharedConnection: false } })), [peer]);
  assert.deepEqual(wayOf(session(1, { peer })), []);
});

test("only a running statement can be canceled, and no internal session ended", () => {
  assert.deepEqual(verbsFor(session(1)), ["Cancel", "Terminate"]);
  assert.deepEqual(verbsFor(session(1, { state: "idle in transaction" })), ["Terminate"]);
  assert.deepEqual(verbsFor(session(1, { internal: true })), []);
});

function obstacle(verb: Ending["verb"], seen: Session, now: Session[] | undefined, omitted = 0): string {
  const server = now && { at: LATE, connections: 1, maxConnections: 9, sessions: now, omitted, vacuumBlockers: [] };
  const members = [{ instance: "pg-1", primary: true, server, lockTree: [], pools: [], problems: [] }];
  const ending = { verb, instance: "pg-1", session: seen, at: EARLY };
  return obstacleTo(ending, { cluster: "pg", statementsShown: true, members }) ?? "none";
}

test("a dialog does not pass on to another session, statement or client", () => {
  const seen = session(1);
  const nextTransaction = { stateChange: LATE, transactionStart: LATE };
  assert.equal(obstacle("Cancel", seen, [seen]), "none");
  assert.match(obstacle("Cancel", seen, [session(1, { stateChange: LATE })]), /statement has ended/);
  assert.equal(obstacle("Terminate", seen, [session(1, nextTransaction)]), "none");
  assert.match(obstacle("Terminate", seen, [session(1, { backendStart: LATE })]), /session has ended/);
  assert.match(obstacle("Terminate", seen, []), /session has ended/);
  assert.match(obstacle("Terminate", seen, [], 5), /no longer among/);
  assert.match(obstacle("Terminate", seen, undefined), /cannot be read/);

  const origin = { ...seen.origin, client: "10.0.0.6:1" };
  assert.match(obstacle("Terminate", seen, [session(1, { ...nextTransaction, origin })]), /another client/);
  const shared = session(1, { origin: { ...seen.origin, sharedConnection: true } });
  assert.equal(obstacle("Terminate", shared, [{ ...shared, stateChange: LATE }]), "none");
  assert.match(obstacle("Terminate", shared, [{ ...shared, ...nextTransaction }]), /another client/);
});

test("durations and ages", () => {
  assert.deepEqual(["PT0S", "PT0.00025S", "PT2M", "PT49H1M3.5S"].map(secondsOf), [0, 0.00025, 120, 176_463.5]);
  assert.deepEqual([age(EARLY, LATE), age(LATE, EARLY)], ["5.5 s", "0 s"]);
});
