"""Which host is primary, and whether all standbys stream, derived from what each server says of itself. Pure."""

from dataclasses import dataclass, field


@dataclass(frozen=True)
class Sample:
    at: float  # monotonic seconds, when the query was sent
    timeline: int | None  # None on a standby
    receiving: bool = False  # a standby's WAL receiver is streaming
    standbys: int = 0  # streaming standbys in pg_stat_replication
    flush_lag_bytes: int = 0  # of the most advanced standby
    replay_lag_bytes: int = 0  # of the least advanced standby


@dataclass
class Topology:
    hosts: list[str]
    primary: str = ""  # the last known one; it may be down
    timeline: int = 0
    leader_changes: int = 0
    whole_at: float = 0  # when the cluster last became whole
    samples: dict[str, Sample] = field(default_factory=dict)

    def record(self, host: str, sample: Sample) -> bool:
        """Takes a sample, and returns whether it shows a change of leader."""
        was_whole, timeline = self.whole(0), self.timeline
        self.samples[host] = sample
        changed = self._follow_primary(host, sample)
        if self.whole(0) and not (was_whole and timeline == self.timeline):
            self.whole_at = sample.at
        return changed

    def disconnected(self, host: str) -> None:
        self.samples.pop(host, None)

    def _follow_primary(self, host: str, sample: Sample) -> bool:
        if sample.timeline is None:
            return False
        known = self.samples.get(self.primary)
        demoted = known is not None and known.timeline is None and known.at < sample.at
        if sample.timeline <= self.timeline and not demoted:
            return False  # the same primary, or an old one that is not fenced yet
        changed = self.primary not in ("", host)
        self.primary, self.timeline = host, sample.timeline
        self.leader_changes += changed
        return changed

    def whole(self, since: float) -> bool:
        """One primary and all others streaming from it, by samples that are all newer than `since`."""
        if not self.primary or any(host not in self.samples or self.samples[host].at < since for host in self.hosts):
            return False
        primary = self.samples[self.primary]
        others = [self.samples[host] for host in self.hosts if host != self.primary]
        return (
            primary.timeline is not None
            and primary.standbys == len(others)
            and all(sample.timeline is None and sample.receiving for sample in others)
        )

    def has_primary(self, since: float) -> bool:
        """By a sample that is newer than `since`. Until then, `leader_changes` may lack a promotion."""
        sample = self.primary_sample()
        return sample.timeline is not None and sample.at >= since

    def primary_sample(self) -> Sample:
        """The primary's last sample; an empty one while it is unreachable."""
        return self.samples.get(self.primary, Sample(0, None))
