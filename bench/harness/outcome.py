"""What was measured for one fault. Pure."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import pairwise


def longest_gap(times: Sequence[float], since: float, until: float) -> float | None:
    """Of the gaps between sorted times that overlap the period; None unless they begin before and end after it."""
    if not times or times[0] > since or times[-1] < until:
        return None
    return round(max(after - before for before, after in pairwise(times) if after >= since and before <= until), 3)


@dataclass(frozen=True)
class Outcome:
    fault: str
    old: str  # the primary before
    new: str  # the primary afterwards
    lag_bytes: int  # flush lag of the most advanced standby in the last sample before the fault
    outage_s: float | None  # None: writes did not resume until the fault was repaired
    longest_gap_s: float  # between acknowledged writes, from the fault until the cluster was whole
    two_writable_s: float
    repaired_s: float  # from the fault until the host was booted, the link restored, ...
    streaming_s: float | None  # from the fault until all standbys streamed; None: timed out
    acknowledged: int
    lost: int | None  # None: no primary could be asked
    lost_bytes: int | None  # None: unknown, or lost without a timeline switch
    needless_failovers: int  # changes of leader beyond the one that a fault of the primary justifies
    refused: bool = False  # Matriarch's journal says that it refused a failover
    remainder_bytes: int = 0  # the part of lost_bytes that was acknowledged in the last 0.5 s
    application_outage_s: float | None = None  # as a client with one connection saw it; None: it never wrote again
    driver_outages_s: dict[str, float | None] = field(default_factory=dict)

    @property
    def rejoin_s(self) -> float | None:
        return None if self.streaming_s is None else self.streaming_s - self.repaired_s

    def sentence(self) -> str:
        parts = [
            "no failover" if self.outage_s is None else f"outage {self.outage_s:.2f} s",
            "loss unknown" if self.lost is None else f"{self.lost} of {self.acknowledged} acknowledged writes lost",
            "NOT all streaming" if self.streaming_s is None else f"all streaming after {self.streaming_s:.1f} s",
        ]
        if self.refused:
            parts[0] += " (failover refused)"
        if self.lost_bytes:
            parts[1] += f" ({self.lost_bytes:,} bytes of WAL, {self.remainder_bytes:,} in the last 0.5 s)"
        if self.two_writable_s:
            parts.append(f"two primaries for {self.two_writable_s:.2f} s")
        if self.needless_failovers:
            parts.append(f"needless failovers: {self.needless_failovers}")
        return ", ".join(parts)
