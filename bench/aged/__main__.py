"""The command line of `bench/years`."""

import argparse
import json
import shutil
import sys
from collections.abc import Iterator
from pathlib import Path

from aged import checks
from aged.cluster import Cluster
from compare import HOME, say
from harness.commands import LabError
from harness.hosts import session
from harness.options import at_least

DESCRIPTION = """\
Measures the failover and the agents' memory of a new cluster, makes it three years old, and measures again. It runs
list, risk, the console, a backup, a drill and a restore, with the installed pgBackRest and with that of Debian 13.
Exits with 1 if any of that fails, or an agent ends. Needs root, Chromium and 20 GiB of memory."""
EXAMPLES = """\
examples:
  bench/years
  bench/years --runs 1 --product old.jar"""
STORES = Path("/var/cache/matriarch-stores")


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        "bench/years", description=DESCRIPTION, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("--runs", type=at_least(1), default=3, metavar="N", help="failovers at each size (default 3)")
    add("--product", type=Path, default=HOME, metavar="PATH", help="the jar or checkout (default: this checkout)")
    add("--out", type=Path, default=HOME / "target" / "years.json", metavar="FILE", help="the figures as JSON")
    return parser.parse_args()


def measure(cluster: Cluster, runs: int) -> Iterator[tuple[str, float]]:
    cluster.build()
    cluster.call([str(HOME / "scripts" / "debian-13-program"), "/usr/bin/pgbackrest", str(STORES)])
    agents = checks.agents(cluster)
    yield "new: failover, s", checks.outage_s(cluster, "postmaster", runs)
    yield "new: PostgreSQL's promotion, s", checks.promotion_s(cluster, runs)
    yield "new: agent, MiB", checks.memory_mb(cluster)
    cluster.add_events()
    cluster.add_data()
    cluster.add_backups()
    checks.settle(cluster)
    yield "old: failover, s", checks.outage_s(cluster, "postmaster", runs)
    yield "old: PostgreSQL's promotion, s", checks.promotion_s(cluster, runs)
    yield "old: agent, MiB", checks.memory_mb(cluster)
    for program in (Path(shutil.which("pgbackrest") or "pgbackrest"), STORES / "bin" / "pgbackrest"):
        say(cluster.use_pgbackrest(program))
        checks.views(cluster)
        checks.recovery(cluster)
    cluster.retain_wal()
    yield "with retained WAL: switchover, s", checks.outage_s(cluster, "switchover", 1)
    yield "at the end: agent, MiB", checks.memory_mb(cluster)
    checks.require(checks.agents(cluster) == agents, "an agent has ended")


def main() -> int:
    asked = options()
    try:
        asked.out.parent.mkdir(parents=True, exist_ok=True)
        with session(asked.product.resolve()) as hosts:
            results = hosts.describe(asked.product)
            rows = ["| figure | |", "|---|--:|"]
            try:
                for name, figure in measure(Cluster(hosts), asked.runs):
                    results[name] = figure
                    asked.out.write_text(json.dumps(results, indent=2) + "\n")
                    say(f"{name}: {figure}")
                    rows.append(f"| {name} | {figure} |")
                print(*rows, sep="\n")
            except LabError:
                hosts.system = None  # its million events are not worth saving
                hosts.keep_logs(asked.out.with_suffix(".logs"))
                raise
    except KeyboardInterrupt:
        return 130
    except (LabError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
