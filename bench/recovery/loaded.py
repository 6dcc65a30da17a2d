"""Archiving, mirrors and drills beside pgbench at full speed."""

import contextlib
import os
import re
import time
from pathlib import Path

from harness.commands import LabError, wait_until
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


def divide_cores(cluster: Cluster) -> list[int]:
    """The primary's host and pgbench get the half that is returned; standbys, etcd and the orchestrator the other."""
    cores = sorted(os.sched_getaffinity(0))
    own, others = cores[: len(cores) // 2], cores[len(cores) // 2 :]
    if not own:
        raise LabError("drills and mirrors are measured with at least two cores")
    os.sched_setaffinity(0, others)
    for host in (*(f"n{number}" for number in cluster.hosts.hosts), "etcd", "ctl"):
        for pid in cluster.call(["ip", "netns", "pids", f"{cluster.hosts.prefix}-{host}"]).split():
            pin(pid, own if host == "n1" else others)
    return own


def mirror(cluster: Cluster, runs: int, seconds: int) -> Figures:
    own = divide_cores(cluster)
    inventory = cluster.hosts.directory / "inventory.yml"
    ages = [0.0]

    def archived(host: str) -> dict[str, float]:
        files = (cluster.hosts.directory / "nodes" / f"{NAME}-{host}" / "backup" / "archive").glob("*/*/*/*-*.lz4")
        return {file.name: file.stat().st_mtime for file in files}

    def age() -> float:
        """Of the oldest WAL file that the primary has archived and a mirror lacks."""
        mirrors = [archived(host) for host in cluster.hosts.hosts[1:]]
        lacking = [at for name, at in archived("1").items() if any(name not in copy for copy in mirrors)]
        return time.time() - min(lacking) if lacking else 0.0

    def watch(mirrors: bool) -> None:
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            time.sleep(1)
            lag = age()
            if mirrors:
                ages.append(lag)

    def tps(mirrors: bool) -> float:
        inventory.write_text(re.sub(r"mirror: \w+", f"mirror: {str(mirrors).lower()}", inventory.read_text()))
        cluster.hosts.cluster("cli", "apply", str(inventory))
        cluster.settle()
        if mirrors and not wait_until(lambda: "3 hosts" in cluster.matriarch("backups") and age() == 0, 300, 1):
            raise LabError("the mirrors did not catch up within 300 s")
        with cluster.load("taskset", "--cpu-list", ",".join(map(str, own))):
            time.sleep(WARM_UP_S)
            return cluster.tps_during(lambda: watch(mirrors))

    cluster.matriarch("backup", "--type=full")
    compared = alternate(runs, ("tps_with_mirrors", lambda: tps(True)), ("tps_without", lambda: tps(False)))
    return compared | {"oldest_unmirrored_wal_s": round(max(ages))}


def drill(cluster: Cluster, runs: int, seconds: int) -> Figures:
    own = divide_cores(cluster)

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
