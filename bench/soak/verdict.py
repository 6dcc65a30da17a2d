"""The result of one mode of the soak test, and the rules that pass or fail it. Pure."""

import random
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field

from harness.outcome import Outcome

PG_RTO_S = 30
PG_RPO = {"async": 1 << 20, "quorum": 0}


@dataclass(frozen=True)
class Step:
    """One execution of a workload or a stall."""

    name: str
    began: str  # time of day
    seconds: float
    error: str | None = None
    may_be_refused: bool = False  # a command to the orchestrator, which may be busy or stalled


@dataclass
class LoadResult:
    """The phase without faults."""

    finished: bool = False
    seconds: float = 0
    leader_changes: int = 0
    exited: list[str] = field(default_factory=list)
    pgbench_restarts: int = 0
    tps: float = 0
    longest_gap_s: float = 0
    lost: int = 0
    journal_events: dict[str, int] = field(default_factory=dict)
    steps: list[Step] = field(default_factory=list)


@dataclass
class ModeResult:
    mode: str
    planned_faults: list[str]
    database_bytes: int = 0
    load: LoadResult | None = None
    faults: list[Outcome] = field(default_factory=list)
    steps_during_faults: list[Step] = field(default_factory=list)
    changes_between_faults: int = 0
    journal_events_in_all: int = 0
    error: str | None = None


def plan_faults(kinds: Sequence[str], count: int, modes: Sequence[str], seed: int) -> dict[str, list[str]]:
    """Splits `count` faults over the modes. Within a mode no kind repeats before all have occurred."""
    plans = {}
    for index, mode in enumerate(modes):
        share = len(range(index, count, len(modes)))
        generator = random.Random(f"{seed} {mode}")
        plan: list[str] = []
        while len(plan) < share:
            plan += generator.sample(kinds, len(kinds))
        plans[mode] = plan[:share]
    return plans


def load_violations(load: LoadResult) -> list[str]:
    found = list(load.exited)
    if load.leader_changes:
        found.append(f"changes of leader without a fault: {load.leader_changes}")
    if load.pgbench_restarts:
        found.append(f"restarts of pgbench after it lost its connections: {load.pgbench_restarts}")
    if load.lost:
        found.append(f"acknowledged writes lost without a fault: {load.lost}")
    found += [
        f"{step.name} at {step.began} failed: {step.error}"
        for step in load.steps
        if step.error and not step.may_be_refused
    ]
    if load.finished:
        commands = [step for step in load.steps if step.may_be_refused]
        found += [f"{name} never succeeded" for name in never_succeeded(commands)]
    return found


def never_succeeded(steps: Sequence[Step]) -> Iterable[str]:
    return sorted({step.name for step in steps} - {step.name for step in steps if not step.error})


def fault_violations(outcome: Outcome, pg_rpo: int) -> list[str]:
    found = []
    if outcome.streaming_s is None:
        found.append("did not end with one primary that accepts writes, all standbys streaming and all agents running")
    # In async mode pg_rpo goes before pg_rto: a refusal is right if the old primary returns with every write.
    kept_rpo = pg_rpo > 0 and outcome.refused and outcome.lost == 0 and outcome.new == outcome.old
    if outcome.outage_s is None and not kept_rpo:
        found.append(f"no failover while the fault lasted (replication lag before it: {outcome.lag_bytes:,} bytes)")
    if outcome.longest_gap_s > PG_RTO_S and not kept_rpo:
        found.append(f"outage of {outcome.longest_gap_s:.1f} s exceeds pg_rto ({PG_RTO_S} s)")
    if outcome.lost is None:
        found.append("the loss is unknown: no primary answered")
    elif outcome.lost and (pg_rpo == 0 or outcome.fault == "switchover"):
        found.append(f"acknowledged writes lost: {outcome.lost}")
    elif outcome.lost_bytes is None:
        found.append(f"acknowledged writes lost without a timeline switch: {outcome.lost}")
    elif outcome.lost_bytes > pg_rpo + outcome.remainder_bytes:
        found.append(
            f"loss of {outcome.lost_bytes:,} bytes of acknowledged WAL exceeds pg_rpo ({pg_rpo:,} bytes) "
            f"plus the WAL of 0.5 s ({outcome.remainder_bytes:,} bytes)"
        )
    if outcome.needless_failovers:
        found.append(f"changes of leader that the fault does not justify: {outcome.needless_failovers}")
    return found


def violations(result: ModeResult) -> list[str]:
    found = load_violations(result.load) if result.load else []
    for number, outcome in enumerate(result.faults, 1):
        found += [
            f"fault {number} ({outcome.fault}): {text}" for text in fault_violations(outcome, PG_RPO[result.mode])
        ]
    if result.changes_between_faults:
        found.append(f"changes of leader between faults: {result.changes_between_faults}")
    if result.error:
        found.append(result.error)
    return found


def passed(result: ModeResult) -> bool:
    complete = result.load is not None and result.load.finished and len(result.faults) == len(result.planned_faults)
    return complete and not violations(result)


def summary(result: ModeResult) -> str:
    found = violations(result)
    lines = [f"{result.mode}: {'PASSED' if passed(result) else 'FAILED' if found else 'INCOMPLETE'}"]
    if load := result.load:
        lines.append(
            f"  load: {load.seconds / 60:.1f} min on {result.database_bytes / 1e9:.2f} GB, {len(load.steps)} workloads "
            f"and stalls, {load.leader_changes} changes of leader, {len(load.exited)} processes exited"
        )
        if load.finished:
            lines.append(
                f"        {load.tps:.0f} TPS, longest time without a write {load.longest_gap_s:.1f} s, "
                f"{sum(load.journal_events.values())} journal events"
            )
    lines.append(f"  faults: {len(result.faults)} of {len(result.planned_faults)}")
    lines += [f"    {number}. {each.fault}: {each.sentence()}" for number, each in enumerate(result.faults, 1)]
    lines += [f"  violation: {text}" for text in found]
    return "\n".join(lines)
