"""The command line of `bench/maintenance`."""

import argparse
import sys
import tempfile
import time
from contextlib import closing
from pathlib import Path
from statistics import median

from compare import HOME, chosen_of, say
from harness.commands import LabError
from harness.hosts import Hosts, install_side_by_side, session
from harness.monitor import Monitor
from harness.options import at_least
from harness.pgbench import initialize
from harness.systems import SYSTEMS
from lab import System
from maintained.applications import TRIALS
from maintained.clients import Clients, Gap
from maintained.operations import OPERATIONS, POOLED, Operation
from maintained.reboots import measure_reboots

TIMEOUT_S = 300
DESCRIPTION = """\
Measures the longest time between two acknowledged writes during a rolling restart, a major upgrade to version 18, a
switch to a site 20 ms away, and the adoption of a Patroni cluster, under pgbench. With --clients it measures
Matriarch's port 5433 instead: in a switchover with short transactions, with 1 % long ones or with a cold cache, and
after a killed postmaster. Needs root."""
EXAMPLE = "example: bench/maintenance --operations major --only matriarch-async --runs 1"


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser("bench/maintenance", description=DESCRIPTION, epilog=EXAMPLE)
    add = parser.add_argument
    add("--only", type=chosen_of(SYSTEMS), default=list(SYSTEMS), metavar="LIST", help=", ".join(SYSTEMS))
    add("--operations", type=chosen_of(OPERATIONS), default=[*OPERATIONS], metavar="LIST", help=", ".join(OPERATIONS))
    add("--clients", type=chosen_of(TRIALS), metavar="LIST", help=", ".join(TRIALS))
    add("--reboots", action="store_true", help="instead: `host maintain --reboot`, on hosts with systemd")
    add("--baseline", type=Path, metavar="PATH", help="with --clients: another jar or checkout to measure first")
    add("--runs", type=at_least(1), default=3, metavar="N", help="of each operation (default 3)")
    add("--scale", type=at_least(1), default=68, metavar="N", help="pgbench scale, 15 MB each (default 68)")
    add("--rate", type=at_least(1), default=200, metavar="N", help="pgbench transactions a second (default 200)")
    add("--product", type=Path, default=HOME, metavar="PATH", help="the jar or checkout (default: this checkout)")
    add("--logs", type=Path, default=HOME / "target" / "maintenance", metavar="DIR", help="where logs are saved")
    return parser.parse_args()


def await_standbys(hosts: Hosts) -> None:
    if not hosts.recover("nothing", "", TIMEOUT_S):
        raise LabError(f"not all standbys were streaming within {TIMEOUT_S} s")


def load(hosts: Hosts, scale: int) -> None:
    with closing(Monitor(hosts)) as monitor:
        initialize(hosts, monitor, scale)
        hosts.psql(monitor.primary, "checkpoint")


def trial(hosts: Hosts, operation: Operation, rate: int) -> Gap:
    await_standbys(hosts)
    is_pooled = operation.port == POOLED
    targets = hosts.hosts[:1] if is_pooled else hosts.hosts
    with closing(Clients(hosts, targets, operation.port, rate)) as clients:
        clients.start_pgbench(targets[0] if is_pooled else hosts.writable()[0])
        clients.await_steady()
        since = time.monotonic()
        operation.run(hosts)
        return clients.gap_since(since)


def measure(hosts: Hosts, system: System, names: list[str], asked: argparse.Namespace) -> dict[str, list[Gap]]:
    gaps: dict[str, list[Gap]] = {name: [] for name in names if system.script in OPERATIONS[name]}
    if not gaps:
        return gaps
    if "site" in gaps and len(gaps) > 1:  # it needs a cluster without a pending upgrade, and leaves six hosts
        del gaps["site"]
        return measure(hosts, system, [*gaps], asked) | measure(hosts, system, ["site"], asked)
    say(f"{system.title}: building the cluster")
    hosts.build(system)
    try:
        load(hosts, asked.scale)
        for name, results in gaps.items():
            operation = OPERATIONS[name][system.script]
            operation.prepare(hosts)
            for run in range(asked.runs):
                if run > 0:
                    operation.undo(hosts)
                results.append(trial(hosts, operation, asked.rate))
                say(f"{system.title}, {name}: {results[-1].seconds:.2f} s")
    finally:
        hosts.keep_logs(asked.logs / system.key)
    return gaps


def row(name: str, system: System, gaps: list[Gap]) -> str:
    seconds = [gap.seconds for gap in gaps]
    spread = f"{median(seconds):.2f} ({min(seconds):.2f}-{max(seconds):.2f})"
    failed = sum(gap.failed_writes for gap in gaps)
    return f"| {name} | {system.title} | {spread} | {failed} |"


def measure_clients(product: Path, system: System, asked: argparse.Namespace) -> list[str]:
    figures: dict[str, list[float]] = {}
    with session(product) as hosts:
        hosts.environment["LAB_POOL_MODE"] = "transaction"  # pgbench does not reconnect
        hosts.build(system)
        try:
            load(hosts, asked.scale)
            for name in (name for name in asked.clients for _ in range(asked.runs)):
                await_standbys(hosts)
                for title, value in TRIALS[name](hosts, asked.rate).items():
                    figures.setdefault(f"{name}: {title}", []).append(value)
                    say(f"{system.title}, {name}: {title}: {value:.2f}")
        finally:
            hosts.keep_logs(asked.logs / product.name / system.key)
    return [
        f"| {title} | {system.title} | {product.name} | {median(values):.2f} ({min(values):.2f}-{max(values):.2f}) |"
        for title, values in figures.items()
    ]


def compare_clients(asked: argparse.Namespace) -> None:
    products = [path.resolve() for path in (asked.baseline, asked.product) if path]
    systems = [SYSTEMS[key] for key in asked.only if SYSTEMS[key].script == "matriarch.sh"]
    rows = [line for system in systems for product in products for line in measure_clients(product, system, asked)]
    print("| figure | cluster | build | median (range) |\n|---|---|---|--:|", *sorted(rows), sep="\n")


def main() -> int:
    asked = options()
    try:
        if asked.reboots:
            measure_reboots(asked.product.resolve(), asked.runs)
            return 0
        if asked.clients:
            compare_clients(asked)
            return 0
        with tempfile.TemporaryDirectory() as versions, session(asked.product.resolve()) as hosts:
            hosts.environment["LAB_PATRONI_STACK"] = "1"
            hosts.set_parameters({"wal_level": "logical", "wal_retrieve_retry_interval": "200ms"})
            install_side_by_side(hosts, Path(versions))
            results = {key: measure(hosts, SYSTEMS[key], asked.operations, asked) for key in asked.only}
    except KeyboardInterrupt:
        return 130
    except (LabError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    print("| operation | cluster | longest write gap, s | failed writes |\n|---|---|--:|--:|")
    for name in asked.operations:
        for key, gaps in results.items():
            if name in gaps:
                print(row(name, SYSTEMS[key], gaps[name]))
    return 0


if __name__ == "__main__":
    sys.exit(main())
