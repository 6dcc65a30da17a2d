"""The command line of `bench/failover --load`."""

import argparse
import sys
from pathlib import Path

from compare import HOME, chosen_of, say
from harness.commands import LabError
from harness.faults import FAULTS
from harness.hosts import session
from harness.options import at_least, new_parser
from harness.systems import SYSTEMS
from loaded.measure import PARAMETERS, Measurement, Plan
from loaded.store import Store

TITLES = {key: FAULTS[key].title for key in ("switchover", "postmaster", "host", "cut")}

DESCRIPTION = """\
Compares Matriarch and Patroni under pgbench load, on the same hosts with the same PostgreSQL settings. Reports outage,
acknowledged writes lost, time until all standbys stream again, steady TPS and needless failovers, as medians and as
ratios. Needs root. lab/README.md describes the method."""
EXAMPLES = """\
examples:
  bench/failover --load                                  the whole table, in about 50 minutes
  bench/failover --load --runs 1 --scale 5 --only matriarch-quorum,patroni-sync --out trial.json
  bench/failover --load --product old.jar --out old.json
  LAB_PREFIX=lab2 LAB_NET=10.10.20 bench/failover --load --out second.json"""


def options() -> argparse.Namespace:
    parser = new_parser("bench/failover --load", DESCRIPTION, EXAMPLES, scale=50)
    add = parser.add_argument
    add("--load", action="store_true", help=argparse.SUPPRESS)
    add("--runs", type=at_least(1), default=3, metavar="N", help="runs of each fault on each system (default 3)")
    add("--only", type=chosen_of(SYSTEMS), default=list(SYSTEMS), metavar="LIST", help=f"of {', '.join(SYSTEMS)}")
    add("--faults", type=chosen_of(TITLES), default=list(TITLES), metavar="LIST", help=f"of {', '.join(TITLES)}")
    add("--steady", type=at_least(6), default=30, metavar="SECONDS", help="time to measure TPS (default 30)")
    add(
        "--out",
        type=Path,
        default=HOME / "target" / "failover-load.json",
        metavar="FILE",
        help="JSON result, written after each run, with the table beside it as .md (default "
        "target/failover-load.json); runs that it already holds are not repeated",
    )
    return parser.parse_args()


def main() -> int:
    asked = options()
    plan = Plan(asked.faults, asked.runs, asked.scale, asked.clients, asked.steady)
    store = None
    try:
        with session(asked.product) as hosts:
            hosts.set_parameters(PARAMETERS)
            hosts.environment["LC_ALL"] = "C"  # Patroni's initdb then picks the locale that Matriarch uses
            hosts.require_free_space(len(hosts.hosts) * (5 + plan.scale * 0.03))
            parameters = hosts.environment["LAB_PG_PARAMETERS"]
            load = {"scale": plan.scale, "clients": plan.clients, "steady_s": plan.steady_s, "parameters": parameters}
            titles = {key: system.title for key, system in SYSTEMS.items()}
            store = Store(asked.out, hosts.describe(asked.product) | {"load": load}, titles, TITLES)
            say(f"results go to {asked.out}")
            complete = [Measurement(hosts, SYSTEMS[key], plan, store).run() for key in asked.only]
            return 0 if all(complete) else 1
    except KeyboardInterrupt:
        say("interrupted; the same command continues from here")
        return 130
    except (LabError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    finally:
        if store:
            print("\n" + store.text())


if __name__ == "__main__":
    sys.exit(main())
