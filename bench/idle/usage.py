"""What processes use, read from /proc, and the table of it."""

import os
import statistics
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Sample:
    resident_mib: float
    cpu_percent: float  # of one core


def resident_mib(pids: Iterable[int]) -> float:
    """The sum of RSS: pages that the processes share count once for each."""
    pages = sum(int(Path(f"/proc/{pid}/statm").read_text().split()[1]) for pid in pids)
    return pages * os.sysconf("SC_PAGE_SIZE") / 2**20


def cpu_seconds(pids: Iterable[int]) -> float:
    """User and system time, with that of the children that have exited."""
    stats = [Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split() for pid in pids]
    return sum(int(ticks) for fields in stats for ticks in fields[11:15]) / os.sysconf("SC_CLK_TCK")


def median(samples: Sequence[Sample]) -> Sample:
    return Sample(
        statistics.median(sample.resident_mib for sample in samples),
        statistics.median(sample.cpu_percent for sample in samples),
    )


def table(results: Mapping[str, Mapping[str, Sequence[Sample]]], peer: str) -> str:
    """Medians by system and role, with ratios to the system `peer` if it was measured."""
    lines = ["| system | role | resident MiB | ratio | % of a core | ratio |", "|---|---|--:|--:|--:|--:|"]
    for system, roles in results.items():
        for role, samples in roles.items():
            own = median(samples)
            base = median(results[peer][role]) if peer in results else Sample(0, 0)
            lines.append(
                f"| {system} | {role} | {own.resident_mib:.0f} | {ratio(own.resident_mib, base.resident_mib)} "
                f"| {own.cpu_percent:.2f} | {ratio(own.cpu_percent, base.cpu_percent)} |"
            )
    return "\n".join(lines)


def ratio(value: float, base: float) -> str:
    return f"{value / base:.1f}" if base else "-"
