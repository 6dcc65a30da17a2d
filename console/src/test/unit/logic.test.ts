import assert from "node:assert/strict";
import { test } from "node:test";
import { BACKUP } from "../../main/web/actions/actions";
import { endingOf, outcomeOf } from "../../main/web/actions/outcome";
import { lastEventId } from "../../main/web/api/stream";
import type {
  Backup,
  Cluster,
  HistoryLine,
  Host,
  ReplayedClusterState,
  ReplayedInstanceState,
  Risk,
  Row,
} from "../../main/web/api/types";
import { connectionString, takesWrites } from "../../main/web/cluster/connection";
import { layOut, pastNodes } from "../../main/web/cluster/drawing";
import { withSample } from "../../main/web/cluster/lag";
import { lossOf } from "../../main/web/cluster/loss";
import { healthOf, troubleFirst } from "../../main/web/fleet/health";
import { hostWork } from "../../main/web/fleet/hosts";
import { search } from "../../main/web/fleet/search";
import { capitalized } from "../../main/web/parts/format";

const row = (instance: string, role: Row["role"], state: string): Row => ({
  cluster: "pg",
  epoch: 1,
  instance,
  role,
  state,
  host: "10.0.0.7",
  port: 5432,
  lag_bytes: 8,
});

function cluster(name: string, primary = "running", replica = "streaming"): Cluster {
  const rows = [row(`${name}-1`, "leader", primary), row(`${name}-2`, "replica", replica)];
  return {
    name,
    rows,
    sequence: 9,
    lifecycle: "managed",
    paused: false,
    epoch: 1,
    leader: `${name}-1`,
    operations: [],
    contents: { pending: [], shortfalls: [] },
  };
}

/** @param sources the `replicatefrom` tag of each instance; a is the primary */
function state(sources: Record<string, string | undefined>): ReplayedClusterState {
  const untagged = { nofailover: false, noloadbalance: false, nosync: false, clonefrom: false };
  const instances = Object.entries(sources).map(([id, replicatefrom]): [string, ReplayedInstanceState] => [
    id,
    {
      membership: "JOINED",
      since: "",
      spec: {
        id,
        address: id,
        role: "replica",
        tags: { offlineQuery: false, weight: 100, patroni: { ...untagged, replicatefrom } },
      },
    },
  ]);
  return {
    name: "pg",
    lifecycle: "MANAGED",
    paused: false,
    epoch: 1,
    settings: {} as ReplayedClusterState["settings"],
    standbys: { acknowledgements: 0, standbys: [] },
    leader: { instance: "a", epoch: 1, timeline: 1, since: "" },
    instances: Object.fromEntries(instances),
  };
}

const positions = (of: ReplayedClusterState) =>
  layOut(pastNodes(of)).map(({ node, depth, column }) => `${node.id} ${depth}/${column}`);

test("the fleet is ordered by health, then risk, then name", () => {
  const clusters = [
    cluster("pg10"),
    cluster("pg9"),
    cluster("risky"),
    cluster("slow", "running", "lagging"),
    cluster("z", "crashed"),
  ];
  const risks = clusters.map(({ name }): Risk => ({
    cluster: name,
    level: name === "risky" ? "critical" : "ok",
    ties: [],
    findings: [],
    candidates: [],
  }));
  assert.deepEqual(
    troubleFirst(clusters, risks).map((entry) => `${entry.cluster.name} ${entry.health.label}`),
    ["z primary crashed", "slow degraded", "risky healthy", "pg9 healthy", "pg10 healthy"],
  );
});

test("a search needs all of its words, in any case", () => {
  const entries = troubleFirst([cluster("orders"), cluster("users")], []);
  const found = (text: string) => search(entries, text).map((entry) => entry.cluster.name);
  assert.deepEqual(found("ORD 10.0.0.7"), ["orders"]);
  assert.deepEqual(found("orders users"), []);
  assert.deepEqual(found(""), ["orders", "users"]);
});

test("a search puts full matches first, and takes an address with any port", () => {
  const on = (of: Cluster, host: string, port = 5432) => ({
    ...of,
    rows: of.rows.map((one) => ({ ...one, host, port })),
  });
  const troubled = on(cluster("app12", "crashed"), "10.0.0.12");
  const clusters = [
    troubled,
    on(cluster("app1"), "10.0.0.1"),
    on(cluster("b"), "10.0.0.1", 6000),
    on(cluster("v6"), "fd00::2"),
  ];
  const found = (text: string) => search(troubleFirst(clusters, []), text).map((entry) => entry.cluster.name);
  assert.deepEqual(found("app"), ["app12", "app1"]);
  assert.deepEqual(found("App1"), ["app1", "app12"]);
  assert.deepEqual(found("10.0.0.1"), ["app1", "b", "app12"]);
  assert.deepEqual(found("10.0.0.1:6000"), ["b", "app1"]);
  assert.deepEqual(found("10.0.0.12:5433"), ["app12"]);
  assert.deepEqual(found("[fd00::2]:5433"), ["v6"]);
  assert.deepEqual(found("fd00::2"), ["v6"]);
});

test("a failover to the primary itself is not called a failover", () => {
  const label = (instance: string) =>
    healthOf({ ...cluster("pg"), operations: [{ id: "op", kind: "failover", instance, startedAt: "" }] }).label;
  assert.equal(label("pg-1"), "confirming the primary");
  assert.equal(label("pg-2"), "failing over");
});

test("a replaced primary is drawn as lost only after a failure", () => {
  const drawn = (since: string, ...outcomes: ("switched-over" | "failed-over")[]) => {
    const replayed = state({ a: undefined, b: undefined });
    Object.assign(replayed.instances.b ?? {}, { membership: "LOST", since });
    const incidents = outcomes.map((outcome, id) => ({ id, outcome, new_primary: "a" })).reverse();
    return pastNodes(replayed, incidents).at(-1)?.state;
  };
  assert.equal(drawn("", "failed-over", "switched-over"), "demoted, rejoining");
  assert.equal(drawn("", "switched-over", "failed-over"), "lost");
  assert.equal(drawn("later", "switched-over"), "lost");
  assert.equal(drawn(""), "not rejoined yet");
});

test("the forecast's figure is the worst case", () => {
  assert.equal(lossOf({}).figure, "–");
  assert.equal(lossOf({ loss_bytes: 0 }).figure, "no upper bound");
  assert.equal(lossOf({ loss_bytes: 0, loss_at_most_bytes: 1 << 20 }).figure, "up to 1 MB");
  assert.equal(lossOf({ loss_bytes: 2048, loss_at_most_bytes: 2048 }).figure, "2 kB");
  assert.equal(lossOf({ loss_bytes: 0, loss_at_most_bytes: 0 }).figure, "none");
  assert.equal(lossOf({ loss_bytes: 0, loss_at_most_bytes: 0, loss_notes: ["t"] }).figure, "only in unlogged tables");
});

test("only a service that leads to a writable primary alone is for writes", () => {
  const checks = ["/primary", "/read-write?tag_a=b", "/read-only", "/replica", "/health"];
  assert.deepEqual(
    checks.map((check) => takesWrites({ check }, false)),
    [true, true, false, false, false],
  );
  assert.equal(takesWrites({ check: "/leader" }, true), false);
});

test("a cascading replica is drawn below its source, except during a change of primary", () => {
  const cascade = state({ a: undefined, b: undefined, c: undefined, d: "b" });
  assert.deepEqual(positions(cascade), ["a 0/0.5", "b 1/0", "c 1/1", "d 2/0"]);
  const change = { kind: "failover" } as ReplayedClusterState["change"];
  assert.deepEqual(positions({ ...cascade, change }), ["a 0/1", "b 1/0", "c 1/1", "d 1/2"]);
});

test("replicas that name each other as source are still drawn", () => {
  assert.deepEqual(positions(state({ a: undefined, b: "c", c: "b" })), ["a 0/0", "b 0/1", "c 1/1"]);
});

test("the leader of a standby cluster is drawn below its upstream", () => {
  const standby = { ...state({ a: undefined }), upstream: { address: "10.0.0.1", port: 5432 } };
  assert.deepEqual(positions(standby), ["a 1/0", "upstream 0/0"]);
});

test("an event that is split across chunks is announced when it is complete", () => {
  const first = lastEventId(": nothing new\n\nid: 7\ndata: {}\n\nid: 8");
  assert.deepEqual(first, { id: 7, rest: "id: 8" });
  assert.deepEqual(lastEventId(`${first.rest}1\ndata: {}\n\n`), { id: 81, rest: "" });
  assert.equal(lastEventId(": nothing new\n\n").id, undefined);
});

test("the lag plot has a gap where no data arrived, and forgets old samples", () => {
  const { rows } = cluster("pg");
  const samples = withSample(withSample([], 100, rows), 130, rows);
  assert.deepEqual(
    samples.map(({ lags }) => lags),
    [{ "pg-2": 8 }, {}, { "pg-2": 8 }],
  );
  assert.equal(withSample(samples, 1000, rows).length, 1);
});

test("an operation is completed only by its own event", () => {
  const line = (type: string, operation: string): HistoryLine[] => [{ sequence: 9, at: "", text: "", type, operation }];
  const answer = { operation: "op-1", sequence: 8 };
  const outcome = (lines: HistoryLine[]) => outcomeOf(answer, lines, cluster("pg"));
  assert.equal(outcome([]), "running");
  assert.equal(outcome(line("switchover-completed", "op-1")), "completed");
  assert.equal(outcomeOf(answer, line("switchover-completed", "op-1"), { ...cluster("pg"), sequence: 8 }), "running");
  assert.equal(outcome(line("switchover-abandoned", "op-1")), "failed");
  assert.equal(outcome(line("instance-task-failed", "op-1")), "failed");
  assert.equal(outcome(line("failover-completed", "op-2")), "unknown");
});

test("an aborted upgrade, handover, etcd move or site switch ends with the sentence of its last event", () => {
  const answer = { operation: "op-1", sequence: 7 };
  const step = { sequence: 8, at: "", text: "a step", type: "major-upgrade-step-ended", operation: "op-1" };
  for (const type of ["major-upgrade-ended", "handover-ended", "etcd-move-ended", "site-switch-ended"]) {
    const last = { ...step, sequence: 9, text: "it was aborted", type };
    assert.equal(outcomeOf(answer, [step, last], cluster("pg")), "ended");
    assert.equal(endingOf(answer, [step, last])?.text, "it was aborted");
    assert.equal(outcomeOf(answer, [step, last], { ...cluster("pg"), sequence: 8 }), "running");
    assert.equal(outcomeOf(answer, [{ ...last, operation: "op-2" }], cluster("pg")), "unknown");
  }
  assert.equal(outcomeOf(answer, [step], cluster("pg")), "running");
});

test("a command of an import runs until its own end, although the cluster does not list it", () => {
  const answer = { operation: "op-1", sequence: 8 };
  const step = { sequence: 9, at: "", text: "comparing", type: "import-advanced", operation: "op-1" };
  const last = { ...step, sequence: 10, type: "import-ended" };
  const later = { ...cluster("pg"), sequence: 10 };
  assert.equal(outcomeOf(answer, [step], cluster("pg")), "running");
  assert.equal(outcomeOf(answer, [step, { ...last, operation: "op-2" }], later), "running");
  assert.equal(outcomeOf(answer, [step, last], later), "ended");
});

test("a backup is awaited until one is listed that has ended after the command", () => {
  const answer = {
    sequence: 9,
    events: [{ sequence: 9, type: "instance-task-started", at: "2026-01-02T03:04:05.678Z" }],
  };
  const backup = (started: string, ended: string): Backup => ({
    instance: "pg-1",
    label: started,
    type: "full",
    started_at: `2026-01-02T${started}Z`,
    ended_at: `2026-01-02T${ended}Z`,
    bytes: 1,
    stored_bytes: 1,
    wal_start: "0/1",
    wal_stop: "0/2",
  });
  const awaited = (backups?: Backup[]) => BACKUP.awaited?.({ cluster: cluster("pg"), backups }, answer);
  const old = backup("03:00:00", "03:04:05");
  assert.equal(awaited(), "the agent to list the backup");
  assert.equal(awaited([old]), "the agent to list the backup");
  assert.equal(awaited([old, backup("03:04:05", "03:04:07")]), undefined);
});

test("a connection string brackets IPv6 addresses and encodes names", () => {
  assert.equal(
    connectionString(["10.0.0.1", "fd00::2"], 5433, { name: "my db", owner: "a@b" }),
    "postgresql://a%40b@10.0.0.1:5433,[fd00::2]:5433/my%20db?connect_timeout=10",
  );
});

test("a sentence that begins with a name keeps its spelling", () => {
  assert.equal(capitalized("the primary stopped"), "The primary stopped");
  assert.equal(capitalized("pg-test-1 stopped"), "pg-test-1 stopped");
});

test("hosts are shown while their operation lasts, or while they differ", () => {
  const idle: Host = { host: "10.0.0.7", cluster: "pg", instance: "pg-1", leader: false, etcdHosts: [], busy: false };
  const done: Host = { ...idle, operation: "op", kind: "host-maintenance", phase: "ended" };
  const queued: Host = { ...done, phase: "queued", busy: true };
  const failed: Host = { ...done, phase: "drained", failure: "exit 1" };
  const differing = { ...idle, differs: "lacks the extension hstore" };
  assert.deepEqual(hostWork([idle, done, { ...done, failure: "aborted" }]), { operations: [], shown: [] });
  assert.deepEqual(hostWork([idle, done, queued, differing, failed]), {
    operations: [{ id: "op", kind: "host-maintenance", done: 1, total: 3 }],
    shown: [failed, differing, queued],
  });
});
