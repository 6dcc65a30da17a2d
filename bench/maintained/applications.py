"""What the clients of port 5433 see of a change of primary. Each trial returns its figures by their titles."""

import subprocess
import time
from bisect import bisect_left
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path

from harness.commands import LabError, terminate
from harness.hosts import Hosts
from maintained.clients import Clients
from maintained.operations import DIRECT, POOLED, matriarch
from maintained.small_hosts import evict_cache, postmaster, small_hosts

Figures = dict[str, float]
LONG = "begin; insert into w (seq) values (0); select pg_sleep(2); end;\n"
# About 45 MB with the index, which fits into the lab's shared_buffers.
HOT = "\\set aid random(1, 300000)\nselect abalance from pgbench_accounts where aid = :aid;\n"
READS_A_SECOND = 1000
OBSERVED_S = 30


@contextmanager
def pgbench(hosts: Hosts, script: str, *options: str) -> Iterator[Path]:
    """Eight clients that use the first host. Yields the file with their output."""
    source, output = hosts.directory / "script.sql", hosts.directory / f"pgbench-{time.monotonic_ns()}.log"
    source.write_text(script)
    common = [f"--port={POOLED}", "--no-vacuum", "--client=8", "--time=100000", f"--file={source}@1"]
    with output.open("w") as log:
        command = hosts.client("pgbench", hosts.hosts[0], *common, *options)
        process = subprocess.Popen(command, env=hosts.account(), stdout=log, stderr=log, start_new_session=True)
    try:
        time.sleep(1)
        if process.poll() is not None:
            raise LabError(f"pgbench did not start: {output.read_text()}")
        yield output
    finally:
        terminate(process)


def switch_over(hosts: Hosts) -> None:
    matriarch(hosts, "switchover", "pg-test")


def kill_postmaster(hosts: Hosts) -> None:
    subprocess.run(["kill", "-KILL", postmaster(hosts, hosts.writable()[0])], check=True)


def long_transactions(hosts: Hosts, rate: int) -> Figures:
    with pgbench(hosts, LONG, "--builtin=simple-update@99", f"--rate={rate}") as output:
        switch_over(hosts)
        time.sleep(1)
        return {"aborted clients of 8": output.read_text().count("error: client")}


def gaps(hosts: Hosts, rate: int, change: Callable[[Hosts], None]) -> Figures:
    with (
        closing(Clients(hosts, hosts.hosts[:1], POOLED, rate)) as pooled,
        closing(Clients(hosts, hosts.hosts, DIRECT, rate)) as direct,
    ):
        pooled.start_pgbench(hosts.hosts[0])
        pooled.await_steady()
        since = time.monotonic()
        change(hosts)
        time.sleep(1)
        through_pooler, own = pooled.gap_since(since).seconds, direct.gap_since(since).seconds
    return {"gap on 5433, s": through_pooler, "of that beyond the system's own, s": through_pooler - own}


def recovery_seconds(ends: list[float], since: float, rate: int) -> float:
    """From the end of the longest gap after `since` until a second begins that has 90 % of `rate` transactions."""
    resumed = max(range(max(1, bisect_left(ends, since)), len(ends)), key=lambda index: ends[index] - ends[index - 1])
    full = (at for index, at in enumerate(ends[resumed:], resumed) if bisect_left(ends, at + 1) - index >= 0.9 * rate)
    return next(full, ends[-1]) - ends[resumed]


def cold_cache(hosts: Hosts, _: int) -> Figures:
    log = hosts.directory / f"reads-{time.monotonic_ns()}"
    primary = hosts.writable()[0]
    for host in hosts.hosts:
        evict_cache(hosts, host)
    hosts.psql(primary, "set enable_seqscan = off", "select sum(abalance) from pgbench_accounts where aid <= 300000")
    options = [f"--rate={READS_A_SECOND}", "--latency-limit=100", "--log", f"--log-prefix={log}"]
    with small_hosts(hosts), pgbench(hosts, HOT, *options):
        since = time.time()
        switch_over(hosts)
        time.sleep(OBSERVED_S)
    rows = [line.split() for line in next(log.parent.glob(f"{log.name}.*")).read_text().splitlines()[:-1]]
    ends = sorted(int(row[4]) + int(row[5]) / 1e6 for row in rows if row[2].isdigit())
    return {"until 90 % of the TPS, s": recovery_seconds(ends, since, READS_A_SECOND)}


TRIALS: dict[str, Callable[[Hosts, int], Figures]] = {
    "short": lambda hosts, rate: gaps(hosts, rate, switch_over),
    "killed": lambda hosts, rate: gaps(hosts, rate, kill_postmaster),
    "long": long_transactions,
    "cold": cold_cache,
}
