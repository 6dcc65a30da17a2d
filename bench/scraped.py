"""Measures the CPU time that scrapes cost the primary's host in an idle cluster of three. Needs root."""

import argparse
import contextlib
import os
import statistics
import subprocess
import sys
import time
from pathlib import Path

from compare import HOME, SYSTEMS, say
from harness.commands import LabError
from harness.hosts import Hosts, session
from harness.options import at_least

PORTS = (8008, 9080, 9101, 9630, 9631)
INTERVAL_S = 15
SIZES_INTERVAL_S = 300
AFTERMATH_S = 0.1  # Backends exit, and garbage is collected, after the answer.


def cpu_seconds(pids: list[int]) -> dict[int, float]:
    """The time of each process, with that of its children that have exited."""
    seconds = {}
    for pid in pids:
        with contextlib.suppress(OSError):
            children = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[13:15]
            own = time.clock_gettime(~pid << 3 | 2)  # This is the clock that clock_getcpuclockid(3) returns.
            seconds[pid] = own + sum(map(int, children)) / os.sysconf("SC_CLK_TCK")
    return seconds


def cost(hosts: Hosts, command: list[str]) -> tuple[float, str]:
    """All CPU time of the primary's host while a client on another host runs, and that client's output."""
    pids = [int(pid) for pid in subprocess.check_output(["ip", "netns", "pids", hosts.namespace("1").name]).split()]
    before = cpu_seconds(pids)
    output = subprocess.check_output(command, env=hosts.account(), cwd="/", text=True, timeout=60)
    time.sleep(AFTERMATH_S)
    return sum(seconds - before[pid] for pid, seconds in cpu_seconds(list(before)).items()), output


def build(hosts: Hosts, tables: int) -> None:
    """The tables are in the database that the exporter reads. Their statements fill pg_stat_statements."""
    say(f"building a cluster with {tables} tables")
    hosts.set_parameters({"shared_preload_libraries": "pg_stat_statements", "autovacuum": "off"})
    hosts.build(SYSTEMS["matriarch-async"])
    hosts.psql(
        "1",
        r"\connect postgres",
        "create extension if not exists pg_stat_statements",
        "set synchronous_commit = off; set pg_stat_statements.track_utility = on",
        *(f"create table t{number} (id int primary key, note text)" for number in range(tables)),
        "vacuum analyze pg_class, pg_index",
        "checkpoint",
        timeout_s=600,
    )


def measure(hosts: Hosts, samples: int) -> None:
    urls = [f"http://{hosts.address('1')}:{port}/metrics" for port in PORTS]
    scrape = hosts.on("ctl", "curl", "-fsS", "--fail-early", "--compressed", "--noproxy", "*", *urls)
    sizes = hosts.client("psql", "1", "-Xc", "select pg_database_size(oid) from pg_database")
    for _ in range(20):
        cost(hosts, scrape)
    costs, text = [], ""
    for _ in range(2 * samples):
        time.sleep(INTERVAL_S)
        seconds, text = cost(hosts, scrape)
        costs.append(seconds)
        say(f"a scrape took {1000 * seconds:.0f} ms of CPU time")
    if "\npg_top_statement_load" not in text or "\npg_exporter_last_scrape_error 0" not in text:
        raise LabError("the exporter has not run all its queries")
    # Every second scrape reads pg_stat_statements, so a sample is the mean of two.
    per_scrape = statistics.median(statistics.mean(costs[i : i + 2]) for i in range(0, len(costs), 2))
    per_sizes = statistics.median(cost(hosts, sizes)[0] for _ in range(samples))
    series = sum(line[:1].isalpha() for line in text.splitlines())
    percent = 100 * (per_scrape / INTERVAL_S + per_sizes / SIZES_INTERVAL_S)
    print("| series | a scrape | the sizes of the databases | % of a core |\n|--:|--:|--:|--:|")
    print(f"| {series} | {1000 * per_scrape:.0f} ms | {1000 * per_sizes:.0f} ms | {percent:.2f} |")


def main() -> int:
    parser = argparse.ArgumentParser("bench/scrape", description=__doc__)
    add = parser.add_argument
    add("--tables", type=at_least(1), default=10_000, metavar="N", help="tables of four files each (default 10000)")
    add("--samples", type=at_least(1), default=5, metavar="N", help="samples of 30 s each (default 5)")
    add("--product", type=Path, default=HOME, metavar="PATH", help="the jar or checkout (default: this checkout)")
    asked = parser.parse_args()
    try:
        with session(asked.product.resolve()) as hosts:
            build(hosts, asked.tables)
            measure(hosts, asked.samples)
    except KeyboardInterrupt:
        return 130
    except (LabError, OSError, subprocess.SubprocessError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
