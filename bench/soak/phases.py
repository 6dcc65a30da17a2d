"""One mode of the soak test: build a cluster, run the load without faults, then inject faults under that load."""

import random
import time
from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass, replace

from compare import say
from harness.commands import LabError, wait_until
from harness.faults import FAULTS
from harness.hosts import Hosts
from harness.monitor import Monitor
from harness.pgbench import Pgbench, initialize
from harness.trial import Trials
from harness.writes import Writes
from lab import System
from soak import stalls, workloads
from soak.journal import count_events
from soak.verdict import PG_RPO, PG_RTO_S, LoadResult, ModeResult, Step, fault_violations, violations
from soak.watch import ProcessWatch

REJOIN_TIMEOUT_S = 600
STALL_PAUSE_S = (5, 20)
LEAD_IN_S = (5, 20)
AFTER_LAST_STALL_S = 10  # the leader lease at the default pg_rto


@dataclass(frozen=True)
class Settings:
    minutes: int
    scale: int
    clients: int
    seed: int
    fail_fast: bool


class ModeRun:
    def __init__(self, hosts: Hosts, settings: Settings, result: ModeResult, save: Callable[[], None]) -> None:
        self.hosts, self.settings, self.result, self.save = hosts, settings, result, save
        self.mode = result.mode
        self.seed = f"{settings.seed} {self.mode}"
        self.watch = ProcessWatch(hosts)

    def run(self) -> None:
        hosts = self.hosts
        say(f"{self.mode}: building a cluster")
        hosts.build(System(self.mode, self.mode, "matriarch.sh", (str(PG_RPO[self.mode]), str(PG_RTO_S)), "test"))
        if not wait_until(lambda: not self.watch.missing(), 30):
            raise LabError(f"not running in the new cluster: {', '.join(self.watch.missing())}")
        with closing(Monitor(hosts)) as monitor:
            self.result.load = load = LoadResult(exited=self.watch.exited)
            self.watch.check()
            events_before = count_events(hosts)
            say(f"{self.mode}: pgbench -i -s {self.settings.scale}")
            try:
                initialize(hosts, monitor, self.settings.scale)
            finally:
                self._observe(monitor, load)
            self.result.database_bytes = int(hosts.psql(monitor.primary, "select pg_database_size('test')")[0])
            with closing(Pgbench(hosts, monitor, self.settings.clients)) as pgbench:
                self._load_phase(monitor, pgbench, load)
                load.journal_events = dict((count_events(hosts) - events_before).most_common())
                load.finished = True
                say(f"{self.mode}: load finished; journal events: {load.journal_events or 0}")
                self._save_and_check()
                if self.result.planned_faults:
                    self._fault_phase(monitor)
            self.result.journal_events_in_all = count_events(hosts).total()

    def _workloads(self, monitor: Monitor, names: tuple[str, ...]) -> workloads.Workloads:
        return workloads.Workloads(self.hosts, monitor, self.watch, self.settings.scale, names, self.seed)

    def _observe(self, monitor: Monitor, load: LoadResult) -> None:
        self.watch.check()
        load.leader_changes = monitor.leader_changes

    def _save_and_check(self) -> None:
        self.save()
        if self.settings.fail_fast and violations(self.result):
            raise LabError("stopped by --fail-fast")

    def _load_phase(self, monitor: Monitor, pgbench: Pgbench, load: LoadResult) -> None:
        say(f"{self.mode}: {self.settings.minutes} min of load on {self.result.database_bytes / 1e9:.2f} GB, no faults")
        generator = random.Random(f"{self.seed} stalls")
        began, timeline = time.monotonic(), monitor.now().timeline
        reported = began
        stalled: list[Step] = []
        with closing(Writes(self.hosts)) as writes, closing(self._workloads(monitor, workloads.ALL)) as work:

            def pause(seconds: float) -> None:
                nonlocal reported
                end = time.monotonic() + seconds
                while time.monotonic() < end:
                    time.sleep(1)
                    self._observe(monitor, load)
                    load.seconds = round(time.monotonic() - began)
                    load.pgbench_restarts = pgbench.restarts
                    load.steps = sorted([*work.steps, *stalled], key=lambda step: step.began)
                if time.monotonic() - reported >= 60:
                    say(
                        f"{self.mode}: {load.seconds / 60:.0f} of {self.settings.minutes} min, "
                        f"{pgbench.tps(reported):.0f} TPS, {load.leader_changes} changes of leader, "
                        f"{len(load.exited)} processes exited"
                    )
                    reported = time.monotonic()
                self._save_and_check()

            for kind, seconds in stalls.schedule(generator):
                pause(generator.uniform(*STALL_PAUSE_S))
                if load.seconds >= self.settings.minutes * 60 and len(stalled) >= len(stalls.STALLS) and work.finish():
                    break
                host = stalls.host_of(kind, monitor, generator.randrange(2))
                stalled.append(stalls.stall(self.hosts, host, self.watch, kind, seconds, self.mode))
            pause(AFTER_LAST_STALL_S)
            whole = monitor.await_whole(REJOIN_TIMEOUT_S)
            pause(1)
            until = time.monotonic()
        if not whole:
            raise LabError(f"not all standbys were streaming {REJOIN_TIMEOUT_S} s after the load")
        if missing := self.watch.missing():
            raise LabError(f"not running after the load: {', '.join(missing)}")
        if not writes.seen.writes:
            raise LabError("no write was acknowledged during the load")
        load.tps = pgbench.tps(began)
        load.longest_gap_s = round(writes.seen.outage(began, until), 2)
        load.lost, _, _ = writes.loss(timeline, monitor.now())

    def _fault_phase(self, monitor: Monitor) -> None:
        result, generator = self.result, random.Random(f"{self.seed} faults")
        # A fault that needs a promotion is repaired only after pg_rto, so the repair cannot hide a missing failover.
        trials = Trials(self.hosts, monitor, PG_RTO_S + 5, REJOIN_TIMEOUT_S, self._ready)
        earlier = monitor.leader_changes
        with closing(self._workloads(monitor, workloads.DURING_FAULTS)) as work:
            result.steps_during_faults = work.steps
            for number, key in enumerate(result.planned_faults, 1):
                heading = f"{self.mode}: fault {number} of {len(result.planned_faults)}, {FAULTS[key].title}"
                say(heading)
                refusals = count_events(self.hosts)["failover-refused"]
                outcome = trials.run(FAULTS[key], generator.uniform(*LEAD_IN_S), generator.randrange(2))
                if outcome.outage_s is None and outcome.streaming_s is not None:
                    outcome = replace(outcome, refused=count_events(self.hosts)["failover-refused"] > refusals)
                result.faults.append(outcome)
                during = sum(each.needless_failovers for each in result.faults)
                result.changes_between_faults = trials.needless_failovers() - earlier - during
                say(f"{heading}: {outcome.sentence()}")
                for text in fault_violations(outcome, PG_RPO[self.mode]):
                    say(f"  violation: {text}")
                self._save_and_check()
                if outcome.streaming_s is None:
                    return

    def _ready(self) -> bool:
        return not self.watch.missing() and self.hosts.cluster("ready", check=False).returncode == 0
