"""The command line of `bench/backups`."""

import argparse
import json
import sys
from collections.abc import Iterator
from pathlib import Path

from compare import HOME, chosen_of
from harness.commands import LabError, run
from harness.hosts import session
from harness.options import at_least, new_parser
from recovery import copying, loaded, replay
from recovery.cluster import Cluster
from recovery.figures import Figures

PARTS = dict.fromkeys(["backup", "restore", "archive", "drill", "mirror", "replay"])

DESCRIPTION = """\
Times `matriarch backup` and `matriarch restore` beside pgBackRest by hand, watches the WAL archive under pgbench, and
compares the primary's TPS with and without a drill, and with and without mirrors. lab/README.md defines the figures.
Needs root."""
EXAMPLES = """\
examples:
  bench/backups                                     2 GB
  bench/backups --only backup,restore --runs 5"""


def options() -> argparse.Namespace:
    parser = new_parser("bench/backups", DESCRIPTION, EXAMPLES, scale=137)
    add = parser.add_argument
    add("--only", type=chosen_of(PARTS), default=list(PARTS), metavar="LIST", help=f"of {', '.join(PARTS)}")
    add("--runs", type=at_least(1), default=3, metavar="N", help="backups, restores, mirrors: runs (default 3)")
    add("--drills", type=at_least(1), default=2, metavar="N", help="drills (default 2)")
    add("--seconds", type=at_least(1), default=30, metavar="N", help="of each load without a drill (default 30)")
    add("--baseline", type=Path, metavar="JAR", help="another build, whose replay is measured too")
    add("--out", type=Path, default=HOME / "target" / "backups.json", metavar="FILE", help="all samples as JSON")
    return parser.parse_args()


def measure(cluster: Cluster, asked: argparse.Namespace) -> Iterator[tuple[str, Figures]]:
    if set(asked.only) - {"drill", "mirror", "replay"}:
        cluster.build(members=1)
    if "backup" in asked.only:
        yield "backup", copying.backup(cluster, asked.runs)
    if "restore" in asked.only:
        yield "restore", copying.restore(cluster, asked.runs)
    if "archive" in asked.only:
        yield "archive", loaded.archive(cluster, asked.seconds)
    if "drill" in asked.only:
        cluster.build(members=2)
        yield "drill", loaded.drill(cluster, asked.drills, asked.seconds)
    if "mirror" in asked.only:
        cluster.build(members=3, mirrored=True)
        yield "mirror", loaded.mirror(cluster, asked.runs, asked.seconds)
    if "replay" in asked.only:
        yield "replay", replay.replay(cluster, asked.runs)


def main() -> int:
    asked = options()
    try:
        asked.out.parent.mkdir(parents=True, exist_ok=True)
        with session(asked.product) as hosts:
            hosts.require_free_space(2 + asked.scale / 10)
            cluster = Cluster(hosts, asked.scale, asked.clients)
            results = hosts.describe(asked.product)
            version = run(["pgbackrest", "version"], hosts.environment, 60).stdout.strip()
            results |= {"pgBackRest": version, "scale": asked.scale}
            rows = ["| part | figures |", "|---|---|"]
            for part, figures in measure(cluster, asked):
                results[part] = figures
                asked.out.write_text(json.dumps(results, indent=2) + "\n")
                shown = [f"{name} {value}" for name, value in figures.items() if not isinstance(value, dict | list)]
                print(f"{part}: {', '.join(shown)}", flush=True)
                rows.append(f"| {part} | {', '.join(shown).replace('_', ' ')} |")
            print(*rows, sep="\n")
        if asked.baseline:
            with session(asked.baseline) as hosts:
                results["baseline"] = replay.replay(Cluster(hosts, asked.scale, asked.clients), asked.runs)
                asked.out.write_text(json.dumps(results, indent=2) + "\n")
                print(f"replay of the baseline: {results['baseline']}")
    except KeyboardInterrupt:
        return 130
    except (LabError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
