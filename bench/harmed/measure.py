"""One event on a cluster that is up, and the table of all."""

import random
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from harmed.events import EVENTS, Cluster
from harness import processes
from harness.commands import LabError, last_lines, run, terminate, wait_until
from harness.hosts import Hosts
from harness.monitor import Monitor
from harness.writes import Writes
from lab import System

PATRONI_LOOP_S = 10
AFTERMATH_S = 10  # a lease of Matriarch, and a loop of Patroni
RESUME_S = 30
COMMIT_S = 20
READY_S = 120


@dataclass(frozen=True)
class Harm:
    event: str
    system: str
    postmaster_survived: bool
    failover: bool
    survived_5432: bool
    survived_5433: bool
    pause_s: float | None  # None if writes did not resume


@contextmanager
def transaction(hosts: Hosts, host: str, port: int) -> Iterator[Callable[[], bool]]:
    """Opens a transaction that has written. Yields the function that commits it and says whether that succeeded."""
    command = hosts.client("psql", host, "-p", str(port), "-XAt", "-v", "ON_ERROR_STOP=1")
    insert = "insert into w values (0);"
    if not wait_until(lambda: run([*command, "-c", insert], hosts.account(), 10).returncode == 0, READY_S, 0.5):
        raise LabError(f"port {port} of host {host} accepts no writes")
    with tempfile.NamedTemporaryFile() as file:
        output = Path(file.name)
        psql = subprocess.Popen(
            command, env=hosts.account(), stdin=subprocess.PIPE, stdout=file, stderr=file, start_new_session=True
        )

        def commit() -> bool:
            with suppress(subprocess.TimeoutExpired):
                psql.communicate(b"commit;\n", COMMIT_S)
            return psql.returncode == 0 and "COMMIT" in output.read_text()

        try:
            assert psql.stdin
            psql.stdin.write(f"begin; {insert}\n".encode())
            psql.stdin.flush()
            if not wait_until(lambda: "INSERT 0 1" in output.read_text(), COMMIT_S):
                raise LabError(f"no transaction on port {port}: {last_lines(output.read_text())}")
            yield commit
        finally:
            terminate(psql)


def await_ready(hosts: Hosts) -> bool:
    return wait_until(lambda: hosts.cluster("ready", check=False).returncode == 0, READY_S, 1)


def measure(hosts: Hosts, system: System, key: str) -> Harm:
    event = EVENTS[key]
    with closing(Monitor(hosts)) as monitor, closing(Writes(hosts)) as writes:
        if not monitor.await_whole(READY_S) or not wait_until(lambda: writes.acknowledged_since(0), RESUME_S):
            raise LabError("no primary that accepts writes, with all standbys streaming")
        cluster = Cluster(hosts, monitor.primary, system.script == "patroni.sh")
        postmaster = processes.find(hosts.namespace(cluster.primary), "postmaster")[0]
        entry = next(iter(cluster.standbys), cluster.primary)
        with transaction(hosts, cluster.primary, 5432) as direct, transaction(hosts, entry, 5433) as pooled:
            # The outcome depends on the time since the last renewal of the lease.
            time.sleep(1 + random.uniform(0, PATRONI_LOOP_S if cluster.is_patroni else 1))
            began = time.monotonic()
            with event.inject(cluster, event.seconds):
                time.sleep(AFTERMATH_S)
                since = time.monotonic()
                resumed = wait_until(lambda: writes.acknowledged_since(since), RESUME_S)
                pause_s = round(writes.seen.outage(began, since), 2) if resumed else None
                survived = direct(), pooled()
                if resumed and not wait_until(lambda: monitor.now().has_primary(since), RESUME_S):
                    raise LabError("writes have resumed, but no server says that it is the primary")
                return Harm(key, system.title, postmaster.alive(), monitor.leader_changes > 0, *survived, pause_s)


def row(rounds: Sequence[Harm]) -> str:
    flags = [(each.postmaster_survived, each.failover, each.survived_5432, each.survived_5433) for each in rounds]
    counts = " | ".join(f"{sum(column)} of {len(rounds)}" for column in zip(*flags, strict=True))
    pauses = [each.pause_s for each in rounds if each.pause_s is not None]
    pause = f"{max(pauses):.1f} s" if len(pauses) == len(rounds) else "writes did not resume"
    return f"| {EVENTS[rounds[0].event].title} | {rounds[0].system} | {counts} | {pause} |"


def table(results: Sequence[Harm]) -> str:
    groups: dict[tuple[str, str], list[Harm]] = {}
    for each in sorted(results, key=lambda harm: list(EVENTS).index(harm.event)):
        groups.setdefault((each.event, each.system), []).append(each)
    head = "| event | system | postmaster survived | failover | 5432 survived | 5433 survived | longest write pause |"
    return "\n".join([head, "|---|---|--:|--:|--:|--:|--:|", *map(row, groups.values())])
