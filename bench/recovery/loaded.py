"""Archiving and drills beside pgbench at full speed."""

import contextlib
import os
import time
from pathlib import Path

from harness.commands import LabError
from recovery.cluster import NAME, Cluster
from recovery.figures import Figures, alternate

WARM_UP_S = 5


def archive(cluster: Cluster, seconds: int) -> Figures:
    backlog: list[int] = []

    def watch() -> None:
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            time.sleep(1)
            backlog.append(cluster.backlog())

    counters = {
        "segments_written": "SELECT div(pg_current_wal_lsn() - '0/0', 16777216)",
        "segments_archived": "SELECT archived_count FROM pg_stat_archiver",
        "failures": "SELECT failed_count FROM pg_stat_archiver",
    }
    cluster.settle()
    before = {name: cluster.number(query) for name, query in counters.items()}
    with cluster.load():
        tps = cluster.tps_during(watch)
        counted = {name: cluster.number(query) - before[name] for name, query in counters.items()}
    log = cluster.hosts.directory / "nodes" / f"{NAME}-1" / "logs" / "postgresql.log"
    dropped = log.read_text(errors="replace").count("dropped WAL file")
    return {"tps": round(tps), **counted, "dropped": dropped, "largest_backlog": max(backlog), "backlog": backlog}


def drill(cluster: Cluster, runs: int, seconds: int) -> Figures:
    """The primary's host and pgbench get half of the cores; the standby, etcd and the orchestrator get the others."""
    cores = sorted(os.sched_getaffinity(0))
    own, others = cores[: len(cores) // 2], cores[len(cores) // 2 :]
    if not own:
        raise LabError("the drill is measured with at least two cores")
    os.sched_setaffinity(0, others)
    for host in ("n1", "n2", "etcd", "ctl"):
        for pid in cluster.call(["ip", "netns", "pids", f"{cluster.hosts.prefix}-{host}"]).split():
            pin(pid, own if host == "n1" else others)

    def tps(drills: bool) -> float:
        # Both sides begin after a checkpoint.
        cluster.matriarch("backup", "--type=full")
        with cluster.load("taskset", "--cpu-list", ",".join(map(str, own))):
            time.sleep(WARM_UP_S)
            began = time.monotonic()
            rate = cluster.tps_during(lambda: cluster.matriarch("drill") if drills else time.sleep(seconds))
            if drills:
                durations.append(round(time.monotonic() - began, 1))
            return rate

    durations: list[float] = []
    compared = alternate(runs, ("tps_with_drill", lambda: tps(True)), ("tps_without", lambda: tps(False)))
    return compared | {"drill_s": durations}


def pin(pid: str, cores: list[int]) -> None:
    with contextlib.suppress(FileNotFoundError):
        for thread in Path("/proc", pid, "task").iterdir():
            with contextlib.suppress(ProcessLookupError):
                os.sched_setaffinity(int(thread.name), cores)
