"""Times an import beside pg_dump and pg_restore, and how long writes pause in a switch or rollback. Needs root."""

import argparse
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from compare import HOME, SYSTEMS, say
from harness.commands import LabError
from harness.hosts import Hosts, install_side_by_side, session
from harness.options import at_least

# Writes to the first server that accepts it. At the end of its input it prints the longest time between two commits.
CLIENT = """
import psycopg2, select, sys, time
last, longest, connection, turn = None, 0.0, None, 0
while not select.select([sys.stdin], [], [], 0.005)[0]:
    try:
        connection = connection or psycopg2.connect(sys.argv[1:][turn % len(sys.argv[1:])])
        connection.autocommit = True
        connection.cursor().execute("insert into written default values")
    except psycopg2.Error:
        connection, turn = None, turn + 1
        continue
    now = time.monotonic()
    if last is None:
        print("writing", flush=True)
    last, longest = now, max(longest, now - (last or now))
print(max(longest, time.monotonic() - last))
"""
WRITTEN = "create table written (id bigserial primary key)"


class Bench:
    def __init__(self, hosts: Hosts, jobs: int) -> None:
        self.hosts, self.jobs = hosts, str(jobs)
        self.source = f"{hosts.net}.3"

    def run(self, host: str, program: str, *arguments: str, text: str = "") -> None:
        command = self.hosts.on(host, str(self.hosts.pg_bin / program), *arguments)
        subprocess.run(
            command, env=self.hosts.account(), cwd="/", input=text, text=True, check=True, stdout=subprocess.DEVNULL
        )

    def there(self, *statements: str) -> None:
        self.run("ctl", "psql", "-Xq", "-h", self.source, "-U", "postgres", "postgres", text=";".join(statements))

    def here(self, *statements: str) -> None:
        sockets = str(self.hosts.directory / "nodes/pg-test-1/sockets")
        self.run("1", "psql", "-Xq", "-h", sockets, "-U", "postgres", "postgres", text=";".join(statements))

    def start_source(self, tables: int, scale: int) -> None:
        data = self.hosts.directory / "nodes/source"
        self.run("ctl", "initdb", "-N", "-U", "postgres", "-E", "UTF8", "--locale=C.UTF-8", str(data))
        (data / "pg_hba.conf").write_text("host all postgres all trust\nhost all all all scram-sha-256\n")
        options = f"-h {self.source} -k '' -c wal_level=logical"
        self.run("ctl", "pg_ctl", "-D", str(data), "-l", str(data / "log"), "-o", options, "start")
        self.there("create role test login replication password 'test'", "create database model owner test")
        fill = "create table t{0} (id serial primary key, v text); insert into t{0} (v) select generate_series(1, 100)"
        statements = ";".join([WRITTEN, *(fill.format(number) for number in range(tables))])
        self.run("ctl", "psql", "-Xq", "-h", self.source, "model", text=statements)
        self.run("ctl", "pgbench", "-iq", "-s", str(scale), "-h", self.source, "model")
        self.run("ctl", "psql", "-Xq", "-h", self.source, "model", text="drop table pgbench_history")

    def pause(self, servers: list[str], *command: str) -> float:
        client = self.hosts.on("ctl", "/usr/bin/python3", "-c", CLIENT, *servers)
        with subprocess.Popen(
            client, env=self.hosts.account(), cwd="/", stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        ) as writer:
            if writer.stdout is None or not writer.stdout.readline():
                raise LabError("the client could not write")
            self.hosts.cluster("cli", *command)
            time.sleep(5)
            return float(writer.communicate("")[0])

    def import_once(self) -> dict[str, float]:
        self.there("create database shop template model owner test")
        dump = str(self.hosts.directory / f"nodes/dump-{time.monotonic_ns()}")
        empty = ("drop database if exists shop with (force)", "create database shop owner test", "checkpoint")

        def by_hand() -> None:
            self.run("1", "pg_dump", "-Fd", "-Z0", "-j", self.jobs, "-f", dump, "-h", self.source, "shop")
            self.run("1", "pg_restore", "-j", self.jobs, "-h", self.hosts.address("1"), "-d", "shop", dump)

        self.here(*empty)
        figures = {"`pg_dump` and `pg_restore`": seconds(by_hand)}
        self.here(*empty)
        start = ["start", "pg-test", "--from", f"postgresql://test@{self.source}/shop", "--accept-locale"]
        start.append("--trust=test")  # a superuser in the lab
        figures["`import start`"] = seconds(lambda: self.hosts.cluster("cli", "import", *start, "-j", self.jobs))
        figures["`import verify`"] = seconds(lambda: self.hosts.cluster("cli", "import", "verify", "pg-test"))
        servers = [f"host={host} dbname=shop" for host in (self.source, self.hosts.address("1"))]
        figures["writes pause in `import switch`"] = self.pause(servers, "import", "switch", "pg-test")
        self.hosts.cluster("cli", "import", "finish", "pg-test")
        self.there("drop database shop with (force)")
        self.here("drop database shop with (force)")
        return figures

    def roll_back_once(self) -> dict[str, float]:
        self.hosts.cluster("cli", "upgrade", "pg-test", "--to=18", "--reversible")
        service = [f"host={self.hosts.address('2')} port=5433"]
        pause = self.pause(service, "upgrade", "pg-test", "--rollback")
        deadline = time.monotonic() + 180
        while not self.is_at_rest():
            if time.monotonic() > deadline:
                raise LabError("the standbys were not cloned")
            time.sleep(2)
        return {"writes pause in `upgrade --rollback`": pause}

    def is_at_rest(self) -> bool:
        running = self.hosts.cluster("cli", "operations", "pg-test").stdout
        return not re.search(r"\bupgrade\b", running) and self.hosts.cluster("ready", check=False).returncode == 0


def seconds(command: Callable[[], object]) -> float:
    began = time.monotonic()
    command()
    return time.monotonic() - began


def main() -> int:
    parser = argparse.ArgumentParser("bench/import", description=__doc__)
    add = parser.add_argument
    add("--tables", type=at_least(1), default=1_000, metavar="N", help="small tables (default 1000)")
    add("--scale", type=at_least(1), default=20, metavar="N", help="pgbench's, 15 MB each (default 20)")
    add("--jobs", type=at_least(1), default=2, metavar="N", help="of both copies (default 2)")
    add("--samples", type=at_least(1), default=3, metavar="N", help="runs of each (default 3)")
    add("--product", type=Path, default=HOME, metavar="PATH", help="the jar or checkout (default: this checkout)")
    asked = parser.parse_args()
    figures: dict[str, list[float]] = {}

    def note(found: dict[str, float]) -> None:
        say(str(found))
        for name, value in found.items():
            figures.setdefault(name, []).append(value)

    try:
        with tempfile.TemporaryDirectory() as versions, session(asked.product.resolve()) as hosts:
            install_side_by_side(hosts, Path(versions))
            hosts.build(SYSTEMS["matriarch-default"])
            bench = Bench(hosts, asked.jobs)
            bench.start_source(asked.tables, asked.scale)
            for _ in range(asked.samples):
                note(bench.import_once())
            hosts.psql("1", WRITTEN, "alter table w replica identity full")
            for _ in range(asked.samples):
                note(bench.roll_back_once())
    except KeyboardInterrupt:
        return 130
    except (LabError, OSError, subprocess.SubprocessError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    print("| | median | range |\n|---|--:|--:|")
    for name, values in figures.items():
        print(f"| {name} | {statistics.median(values):.2f} s | {min(values):.2f} to {max(values):.2f} s |")
    return 0


if __name__ == "__main__":
    sys.exit(main())
