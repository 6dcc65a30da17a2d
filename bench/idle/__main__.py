"""The command line of `bench/footprint`."""

import argparse
import json
import sys
import time
from dataclasses import asdict
from pathlib import Path

import compare
from compare import HOME, chosen_of, say
from harness import processes
from harness.commands import LabError
from harness.hosts import Hosts, session
from harness.options import at_least
from idle.usage import Sample, cpu_seconds, resident_mib, table
from lab import System

SYSTEMS = {key: compare.SYSTEMS[key] for key in ("matriarch-async", "matriarch-quorum", "patroni-fast")}

DESCRIPTION = """\
Builds an idle cluster of three servers with each system in turn, and measures resident memory and CPU time of the HA
software on each database host: agent plus watchdog process, or Patroni. Reports medians and ratios. Needs root."""
EXAMPLES = """\
examples:
  bench/footprint                                       about 10 minutes
  bench/footprint --only matriarch-async,patroni-fast --samples 3 --product old.jar"""


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        "bench/footprint",
        description=DESCRIPTION,
        epilog=EXAMPLES,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add = parser.add_argument
    add("--only", type=chosen_of(SYSTEMS), default=list(SYSTEMS), metavar="LIST", help=f"of {', '.join(SYSTEMS)}")
    add("--settle", type=at_least(0), default=90, metavar="SECONDS", help="wait before measuring (default 90)")
    add("--samples", type=at_least(1), default=5, metavar="N", help="samples on each host (default 5)")
    add("--interval", type=at_least(1), default=15, metavar="SECONDS", help="length of a sample (default 15)")
    add("--product", type=Path, default=HOME, metavar="PATH", help="the jar or checkout (default: this checkout)")
    add("--out", type=Path, default=HOME / "target" / "footprint.json", metavar="FILE", help="all samples as JSON")
    return parser.parse_args()


def measure(hosts: Hosts, system: System, asked: argparse.Namespace) -> dict[str, list[Sample]]:
    say(f"{system.title}: building the cluster, then idle for {asked.settle} s")
    hosts.build(system)
    time.sleep(asked.settle)
    primary = hosts.writable()[0]
    pids = {
        host: [int(pid) for pid in hosts.cluster("agent", host).stdout.split()]
        + [process.pid for process in processes.find(hosts.namespace(host), "deadman")]
        for host in hosts.hosts
    }
    if not all(pids.values()):
        raise LabError(f"{system.title}: a host has no agent")
    samples: dict[str, list[Sample]] = {"primary": [], "standby": []}
    for number in range(asked.samples):
        say(f"{system.title}: sample {number + 1} of {asked.samples}")
        began, before = time.monotonic(), {host: cpu_seconds(own) for host, own in pids.items()}
        time.sleep(asked.interval)
        for host, own in pids.items():
            percent = 100 * (cpu_seconds(own) - before[host]) / (time.monotonic() - began)
            samples["primary" if host == primary else "standby"].append(Sample(resident_mib(own), percent))
    return samples


def main() -> int:
    asked = options()
    try:
        with session(asked.product.resolve()) as hosts:
            hosts.environment["LAB_PATRONI_STACK"] = "1"
            described = hosts.describe(asked.product)
            results = {SYSTEMS[key].title: measure(hosts, SYSTEMS[key], asked) for key in asked.only}
        asked.out.parent.mkdir(parents=True, exist_ok=True)
        asked.out.write_text(json.dumps(described | {"samples": results}, indent=2, default=asdict) + "\n")
    except KeyboardInterrupt:
        return 130
    except (LabError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    print(table(results, SYSTEMS["patroni-fast"].title))
    return 0


if __name__ == "__main__":
    sys.exit(main())
