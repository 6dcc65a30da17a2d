"""One fault on a cluster under load: inject, wait for writes, repair, wait for the standbys, count the loss."""

import contextlib
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from harness.commands import LabError, wait_until
from harness.faults import FAULTS, Fault
from harness.hosts import Hosts
from harness.monitor import Monitor
from harness.outcome import Outcome, longest_gap
from harness.topology import Topology
from harness.writes import Writes

IN_FLIGHT_S = 1  # backends outlive a killed postmaster briefly, so earlier writes do not show that it is back
CONFIRM_S = 1  # of observation after the first write, before the repair
ATTEMPTS = 5


@dataclass
class Trials:
    hosts: Hosts
    monitor: Monitor
    failover_timeout_s: float
    rejoin_timeout_s: float
    ready: Callable[[], bool]  # asked once all standbys stream: does the HA system agree?
    justified_changes: int = 0
    application_port: int | None = None

    def needless_failovers(self) -> int:
        """All changes of leader on this cluster that no injected fault accounts for."""
        return self.monitor.leader_changes - self.justified_changes

    @contextlib.contextmanager
    def accounting_for(self, fault: Fault) -> Iterator[None]:
        """The fault accounts for its change of leader even if the measurement is interrupted or fails."""
        before = self.monitor.leader_changes
        try:
            yield
        finally:
            self.justified_changes += min(self.monitor.leader_changes - before, fault.justified_leader_changes)

    def run(self, fault: Fault, lead_in_s: float, standby: int = 0) -> Outcome:
        for _ in range(ATTEMPTS):
            if not self.monitor.await_whole(self.rejoin_timeout_s):
                break
            primary, began = self.monitor.primary, time.monotonic()
            beside = primary if fault is FAULTS["cut"] else None
            with contextlib.closing(Writes(self.hosts, beside, self.application_port)) as writes:
                time.sleep(lead_in_s)
                writing = self._await_write(writes, began) and self._await_application(writes, began)
                if writing and self.monitor.primary == primary and self.monitor.whole(began):
                    target = {"primary": primary, "standby": self.monitor.standbys()[standby], "ctl": "ctl"}
                    with self.accounting_for(fault):
                        return self._measure(fault, target[fault.target], writes)
        raise LabError(f"before the fault '{fault.title}': no stable primary with all standbys streaming")

    def _await_write(self, writes: Writes, since: float, other_than: str | None = None) -> bool:
        return wait_until(lambda: writes.acknowledged_since(since, other_than), self.failover_timeout_s, 0.25)

    def _await_application(self, writes: Writes, since: float) -> bool:
        return not self.application_port or wait_until(
            lambda: max(writes.application_times(), default=0) >= since, self.failover_timeout_s, 0.25
        )

    def _measure(self, fault: Fault, target: str, writes: Writes) -> Outcome:
        before, at = self.monitor.now(), time.monotonic()
        with fault.inject(self.hosts, target):
            time.sleep(fault.hold_s)
            if fault.needs_promotion:
                resumed = self._await_write(writes, at, other_than=before.primary)
            else:
                resumed = self._await_write(writes, time.monotonic() + IN_FLIGHT_S)
            time.sleep(CONFIRM_S)
            repaired = time.monotonic()
            writes.seen.read()
            outage = writes.seen.outage(at, repaired)
        streaming = self._await_rejoin(writes, at)
        self._await_application(writes, repaired)
        until = time.monotonic()
        writes.close()
        after = self.monitor.now()
        changes = after.leader_changes - before.leader_changes
        justified = min(changes, fault.justified_leader_changes)
        lost, lost_bytes, remainder_bytes = self._loss(writes, before, after)
        two_writable = writes.seen.two_writable(self.hosts.address(before.primary), at) if changes == 1 else 0.0
        return Outcome(
            fault=fault.key,
            old=before.primary,
            new=after.primary,
            lag_bytes=before.primary_sample().flush_lag_bytes,
            outage_s=round(outage, 3) if resumed else None,
            longest_gap_s=round(writes.seen.outage(at, until), 3),
            two_writable_s=round(two_writable, 3),
            repaired_s=round(repaired - at, 1),
            streaming_s=None if streaming is None else round(streaming - at, 1),
            acknowledged=len(writes.seen.writes) + len(writes.application_times()),
            lost=lost,
            lost_bytes=lost_bytes,
            needless_failovers=changes - justified,
            remainder_bytes=remainder_bytes,
            application_outage_s=longest_gap(writes.application_times(), at, repaired),
        )

    def _await_rejoin(self, writes: Writes, at: float) -> float | None:
        """Waits until the cluster is whole and accepts writes. Returns since when all standbys have streamed."""
        since = time.monotonic()

        def rejoined() -> bool:
            return (
                self.monitor.whole(since)
                and writes.acknowledged_since(since)
                and self.ready()
                and self.monitor.whole(since)
            )

        if not wait_until(rejoined, self.rejoin_timeout_s, 0.25):
            return None
        return max(at, self.monitor.now().whole_at)

    def _loss(self, writes: Writes, before: Topology, after: Topology) -> tuple[int | None, int | None, int]:
        try:
            return writes.loss(before.timeline, after)
        except LabError:
            return None, None, 0
