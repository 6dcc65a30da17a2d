"""The command line of `bench/harm`."""

import argparse
import sys
from collections.abc import Iterator
from pathlib import Path

import compare
from compare import HOME, chosen_of, say
from harmed.events import EVENTS
from harmed.measure import Harm, await_ready, measure, row, table
from harness.hosts import Hosts
from harness.options import at_least
from harness.sampling import collect
from lab import System

SYSTEMS = {key: compare.SYSTEMS[key] for key in ("matriarch-default", "matriarch-async", "patroni", "matriarch-quorum")}

DESCRIPTION = """\
Stalls and crashes agents, stalls etcd and drops packets under a healthy primary, with each system in turn. Reports
whether the postmaster and open transactions survived, whether there was a failover, and the longest pause of writes.
Needs root. lab/README.md has the method."""
EXAMPLES = """\
examples:
  bench/harm
  bench/harm --only matriarch-default,patroni --events stall,crash --rounds 3"""


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        "bench/harm", description=DESCRIPTION, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("--only", type=chosen_of(SYSTEMS), default=list(SYSTEMS), metavar="LIST", help=f"of {', '.join(SYSTEMS)}")
    add("--events", type=chosen_of(EVENTS), default=list(EVENTS), metavar="LIST", help=f"of {', '.join(EVENTS)}")
    add("--rounds", type=at_least(1), default=1, metavar="N", help="of each event on each system (default 1)")
    add("--product", type=Path, default=HOME, metavar="PATH", help="the jar or checkout (default: this checkout)")
    add("--out", type=Path, default=HOME / "target" / "harm.json", metavar="FILE", help="all results as JSON")
    return parser.parse_args()


def run_system(hosts: Hosts, system: System, keys: list[str], logs: Path) -> Iterator[Harm]:
    """A cluster serves all events for its size, unless it does not recover from one."""
    for size in sorted({EVENTS[key].members for key in keys}, reverse=True):
        hosts.down()
        hosts.hosts = [str(number + 1) for number in range(size)]
        hosts.environment["LAB_HOSTS"] = " ".join(hosts.hosts)
        try:
            for key in (key for key in keys if EVENTS[key].members == size):
                if hosts.system and not await_ready(hosts):
                    say(f"{system.title}: the cluster has not recovered")
                    hosts.keep_logs(logs / f"{system.key}-before-{key}")
                    hosts.down()
                if not hosts.system:
                    say(f"{system.title}: building a cluster of {size}")
                    hosts.build(system)
                yield measure(hosts, system, key)
        finally:
            hosts.keep_logs(logs / f"{system.key}-{size}")


def main() -> int:
    asked = options()
    logs = asked.out.with_name(f"{asked.out.stem}-logs")

    def results(hosts: Hosts) -> Iterator[Harm]:
        hosts.environment["LAB_PATRONI_STACK"] = "sample"
        for key in asked.only:
            for harm in run_system(hosts, SYSTEMS[key], asked.events * asked.rounds, logs):
                say(row([harm]))
                yield harm

    return collect(asked, "results", results, table)


if __name__ == "__main__":
    sys.exit(main())
