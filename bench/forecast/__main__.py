"""The command line of `bench/risk`."""

import argparse
import json
import random
import sys
import time
from collections import Counter
from contextlib import closing

import compare
from compare import HOME, chosen_of, say
from harness.commands import LabError
from harness.hosts import Hosts, session
from harness.monitor import Monitor
from harness.options import at_least
from harness.pgbench import Pgbench, initialize
from lab import System

SYSTEMS = {key: compare.SYSTEMS[key] for key in ("matriarch-async", "matriarch-quorum")}
TIMEOUT_S = 180

DESCRIPTION = """\
Under pgbench, asks `matriarch risk` for the successor, crashes the primary's host, and counts how often the promoted
standby is the named one, one that tied with it, or another. Needs root."""


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser("bench/risk", description=DESCRIPTION, epilog="example: bench/risk --faults 2")
    add = parser.add_argument
    add("--only", type=chosen_of(SYSTEMS), default=list(SYSTEMS), metavar="LIST", help=f"of {', '.join(SYSTEMS)}")
    add("--faults", type=at_least(1), default=10, metavar="N", help="faults in each mode (default 10)")
    return parser.parse_args()


def trial(hosts: Hosts, monitor: Monitor) -> str:
    time.sleep(random.uniform(3, 6))
    old = monitor.primary
    risk = json.loads(hosts.cluster("cli", "risk", "pg-test", "--output=json", check=False).stdout)
    hosts.inject("host", old)
    deadline = time.monotonic() + TIMEOUT_S
    while monitor.primary == old:
        if time.monotonic() > deadline:
            raise LabError(f"no failover within {TIMEOUT_S} s")
        time.sleep(0.2)
    promoted = f"pg-test-{monitor.primary}"
    if not hosts.recover("host", old, TIMEOUT_S):
        raise LabError(f"the old primary did not stream within {TIMEOUT_S} s")
    return "named" if promoted == risk.get("successor") else "tied" if promoted in risk["ties"] else "another"


def measure(hosts: Hosts, system: System, faults: int) -> Counter[str]:
    say(f"{system.title}: building the cluster")
    hosts.build(system)
    outcomes: Counter[str] = Counter()
    with closing(Monitor(hosts)) as monitor:
        initialize(hosts, monitor, scale=2)
        with closing(Pgbench(hosts, monitor, clients=2)):
            for _ in range(faults):
                outcomes[trial(hosts, monitor)] += 1
                say(f"{system.title}: {dict(outcomes)}")
    return outcomes


def main() -> int:
    asked = options()
    try:
        with session(HOME) as hosts:
            results = {SYSTEMS[key].title: measure(hosts, SYSTEMS[key], asked.faults) for key in asked.only}
    except KeyboardInterrupt:
        return 130
    except (LabError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    print("| promoted | named | tied | another |\n|---|--:|--:|--:|")
    for title, outcomes in results.items():
        print(f"| {title} | {outcomes['named']} | {outcomes['tied']} | {outcomes['another']} |")
    return 0


if __name__ == "__main__":
    sys.exit(main())
