// The parts of the schemas in openapi.json that the console reads.

export interface Caller {
  name: string;
  role: string;
  operations: string[];
}

export interface Row {
  instance: string;
  host: string;
  port: number;
  role: string;
  state: string;
  timeline?: number;
  lag_bytes?: number;
  note?: string;
  advice?: string[];
}

export interface Cluster {
  name: string;
  sequence: number;
  lifecycle: string;
  paused: boolean;
  epoch: number;
  leader?: string;
  timeline?: number;
  suspectedSince?: string;
  standstill?: { sentence: string };
  operations: { id: string; kind: string; instance?: string; startedAt: string }[];
  rows: Row[];
  contents: { shortfalls: { sentence: string }[] };
}

export interface InstanceDetails {
  instance: string;
  reported: boolean;
  pending_restart: { parameter: string; value: string }[];
  slots: { name: string; ready: boolean; reason?: string }[];
  slot_warnings: string[];
}

export interface Site {
  cluster: string;
  role: string;
  generation: number;
  peer: string;
  bothChecked: boolean;
  streaming: boolean;
  lagBytes?: number;
  lagSeconds?: number;
  token?: string;
  switchAccepted: boolean;
  refusals: string[];
  problems: string[];
}

export interface Service {
  service: string;
  port: number;
  leads_to: string[];
}

export interface Backup {
  instance: string;
  label: string;
  type: string;
  ended_at: string;
  bytes: number;
  stored_bytes: number;
}

export interface InstanceState {
  spec: { address: string; tags?: { patroni?: { replicatefrom?: string } } };
  membership: "EXPECTED" | "JOINED" | "LOST";
  ailment?: string;
  task?: { kind: string };
}

/** A cluster as its journal has it. */
export interface Replayed {
  sequence: number;
  state: {
    lifecycle: string;
    paused: boolean;
    epoch: number;
    settings: { databases: { name: string; owner?: string }[]; named?: Partial<Record<string, string>> };
    instances: Record<string, InstanceState>;
    leader?: { instance: string; timeline: number };
    change?: { kind: string; to?: string };
    suspicion?: object;
    standstill?: { sentence: string };
    standbys: { standbys: string[] };
    upstream?: { address: string; port: number };
  };
}

export interface EventLine {
  sequence: number;
  at: string;
  type: string;
  text: string;
  operation?: string;
  requested?: string;
}

export interface OperationExit {
  command: string;
  loses: string;
  abort?: { operation: string; force: boolean };
}

export interface RunningOperation {
  id: string;
  description: string;
  phase: string;
  ageSeconds: number;
  requestedBy?: string;
  waitsFor: string;
  deadline: string;
  atDeadline: string;
  overdue: boolean;
  exits: OperationExit[];
}

export interface Answer {
  operation?: string;
  sequence: number;
  events: { sequence: number }[];
  warning?: string;
}

export interface Candidate {
  instance: string;
  verdict: "chosen" | "eligible" | "rejected";
  reason: string;
  lsn?: string;
  lag_bytes?: number;
}

export interface Risk {
  cluster: string;
  level: "ok" | "warning" | "critical" | "unknown";
  successor?: string;
  outage_seconds?: number;
  loss_bytes?: number;
  loss_at_most_bytes?: number;
  rto_seconds?: number;
  rpo_bytes?: number;
  findings: { code: string; severity: "critical" | "warning"; message: string }[];
  last_proof?: { at: string; age_seconds: number; backup: string; bytes: number; restore_seconds: number };
}

export interface Fact {
  text: string;
  age_seconds: number;
}

export interface Decision {
  sequence?: number;
  at: string;
  target?: string;
  headline: string;
  reason: string;
  evidence: Fact[];
  candidates: Candidate[];
  possible_loss?: string;
}

export interface Preview {
  accepted: boolean;
  decision: Decision;
  warnings: string[];
}

export interface Incident {
  id: number;
  last_sequence: number;
  kind: string;
  outcome: string;
  summary: string;
  started_at: string;
  old_primary: string;
  new_primary?: string;
  decided_by: string[];
  rto_seconds: number;
  rpo_bytes: number;
  outage: { seconds: number; confirmed: boolean; within_rto: boolean };
  loss: { text: string; within_rpo?: boolean };
  requested?: string;
}

export interface Phase {
  name: string;
  description: string;
  offset_seconds: number;
  seconds: number;
  outage: boolean;
}

export interface WhatIf {
  result: "same" | "different" | "unanswerable";
  summary: string;
  decisions: { sequence: number; result: string; recorded: string; decision?: Decision; reason?: string }[];
  notes: string[];
}

export interface Explanation {
  incident?: Incident;
  trigger?: { text: string; evidence: Fact[] };
  why_no_failover?: string;
  phases: Phase[];
  decisions: Decision[];
  quarantine: { instance: string; directory: string; transactions?: number; command?: string }[];
  events: EventLine[];
  notes: string[];
  what_if?: WhatIf;
}

export interface Sla {
  since: string;
  availability_percent?: number;
  unplanned_seconds: number;
  planned_seconds: number;
  rto_breaches: number;
  rpo_breaches: number;
  rpo_unknown: number;
}
