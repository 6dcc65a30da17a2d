"""What a run found, the verdict on it, and the table."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

ROWS = {
    "apply_s": "`apply` until all are streaming, s",
    "registered_s": "`apply --no-wait`, s",
    "cpu_percent": "idle CPU, % of a core",
    "resident_mib": "resident memory when idle, MiB",
    "busy_percent": "CPU use of the whole machine before the storm, %",
    "peak_mib": "peak resident memory, MiB",
    "threads": "threads",
    "list_s": "`matriarch list`, s",
    "list_api_s": "`GET /v1/clusters`, s",
    "metrics_s": "`GET /metrics`, s",
    "ready_s": "restart until `/readyz`, s",
    "reconnected_s": "restart until all agents report, s",
    "overload_recovery_s": "end of overload until all agents report, s",
    "overload_logins": "SSH connections reopened by the overload",
    "rebalanced_s": "start of a second orchestrator until the last cluster has moved, s",
    **{
        f"{name}_{key}": f"{name} of two: {title}"
        for key, title in (
            ("clusters", "clusters"),
            ("cpu_percent", "idle CPU, % of a core"),
            ("ratio", "ratio to the CPU time of one"),
            ("mib", "resident memory, MiB"),
        )
        for name in ("first", "second")
    },
    "storm_size": "storm: primaries lost",
    "quorum_decided_s": "storm: last failover decided, quorum mode, s",
    "quorum_completed_s": "storm: last failover completed, quorum mode, s",
    "async_decided_s": "storm: last failover decided, async mode, s",
    "async_completed_s": "storm: last failover completed, async mode, s",
    **{
        f"{mode}_{key}_s": f"storm without an orchestrator: {title} outage, {mode} mode, s"
        for mode in ("quorum", "async")
        for key, title in (("median", "median"), ("longest", "longest"))
    },
    "storm_healthy_s": "storm: until all remaining agents report and stream, s",
    "load_average": "highest load average of the machine",
}


@dataclass
class Run:
    clusters: int
    reachable: bool
    figures: dict[str, float] = field(default_factory=dict)
    failures: list[str] = field(default_factory=list)
    rto_s: int = 30
    real: bool = False

    @property
    def title(self) -> str:
        kind = "real clusters" if self.real else "clusters"
        return f"{self.clusters:,} {kind}, `pg_rto` {self.rto_s}" + ("" if self.reachable else ", hosts unreachable")


def is_healthy(cluster: Mapping[str, Any], lost: Collection[str] = ()) -> bool:
    """Whether it has a primary and all others stream, apart from the instances in `lost`."""
    rows = [row for row in cluster["rows"] if row["instance"] not in lost]
    return sorted(row["state"] for row in rows) == ["running"] + ["streaming"] * (len(rows) - 1)


def leaders(clusters: Iterable[Mapping[str, Any]]) -> dict[str, tuple[str, int]]:
    return {cluster["name"]: (cluster.get("leader", ""), cluster["epoch"]) for cluster in clusters}


def changed(expected: Mapping[str, tuple[str, int]], clusters: Iterable[Mapping[str, Any]]) -> list[str]:
    """The clusters with another primary or epoch. A failover that was begun and aborted also takes an epoch."""
    found = leaders(clusters)
    return [name for name, leader in expected.items() if found.get(name) != leader]


def seconds_until(events: Iterable[Mapping[str, Any]], kind: str, since: float) -> float | None:
    """From `since`, a Unix time, to the first later event of that type."""
    times = (datetime.fromisoformat(event["at"]).timestamp() - since for event in events if event["type"] == kind)
    return next((seconds for seconds in times if seconds >= 0), None)


def table(runs: Sequence[Run]) -> str:
    lines = [["", *(run.title for run in runs)], ["---", *["--:"] * len(runs)]]
    lines += [
        [title, *(cell(run.figures.get(key)) for run in runs)]
        for key, title in ROWS.items()
        if any(key in run.figures for run in runs)
    ]
    lines.append(["verdict", *("FAILED" if run.failures else "passed" for run in runs)])
    return "\n".join("| " + " | ".join(line) + " |" for line in lines)


def cell(value: float | None) -> str:
    if value is None:
        return ""
    return f"{value:,.0f}" if isinstance(value, int) or value >= 100 else f"{value:.{2 if value < 2 else 1}f}"
