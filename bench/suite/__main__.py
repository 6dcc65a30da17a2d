"""The command line of `bench/all`."""

import argparse
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

from compare import HOME, chosen_of, machine, say
from harness.commands import LabError, wait_until
from results import replace
from suite.page import filled, part, table_in

# A final --out gets a file in the directory of the results.
BENCHMARKS = {
    "failover": "failover --load"
    " --only matriarch-default,patroni,patroni-fast,patroni-sync,matriarch-quorum,matriarch-async"
    " --faults switchover,postmaster,host --scale 10 --rate 150 --warm-up 20 --steady 50 --out",
    "harm": "harm --out",
    "cold": "cold --clusters 3 --out",
    "operations": "maintenance --only matriarch-default,patroni,patroni-fast --scale 20 --rate 50",
    "reboots": "maintenance --reboots",
    "backups": "backups --only backup,restore,archive,drill --scale 68 --out",
    "mirrors": "backups --only mirror --scale 20 --seconds 60 --out",
    "footprint": "footprint --only matriarch-default,patroni,patroni-sync --tps --age 300 --out",
    "scrape": "scrape --samples 3",
    "activity": "activity",
    "commands": "commands",
    "import": "import",
    "fleet": "fleet --clusters 500 100 5 --unreachable 0 --idle 5 --out",
    "spread": "fleet --clusters 150 --orchestrators 2 --unreachable 0 --out",
    "storm": "fleet --clusters --unreachable 0 --real 4 --out",
}
PAGE = HOME / "docs" / "reference" / "benchmarks.md"
CHART = HOME / "docs" / "failover.svg"
QUIET_CORES = 0.15
SOURCES = (":!docs", ":!*.md", ":!verdicts.tsv")
PRODUCT = ("*/src/main/*", "pom.xml", "*/pom.xml", "console/*.json", "packaging", "matriarch")
DESCRIPTION = """\
Runs the benchmarks whose table in docs/reference/benchmarks.md is not of this commit, one at a time, each once the
machine is quiet, and writes each table as it is done. Commits that do not change the product keep the tables.
Needs root."""
EXAMPLES = """\
examples:
  bench/all                       takes hours; Ctrl-C and run it again to resume
  bench/all --only fleet,spread"""


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        "bench/all", description=DESCRIPTION, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    state = Path(os.environ.get("XDG_STATE_HOME") or Path.home() / ".local/state", "matriarch/bench")
    add = parser.add_argument
    add("--only", type=chosen_of(BENCHMARKS), default=[*BENCHMARKS], metavar="LIST", help=", ".join(BENCHMARKS))
    add("--results", type=Path, default=state, metavar="DIR", help=f"samples and logs ({state})")
    return parser.parse_args()


def commit() -> str:
    """The last one that has changed the product."""

    def git(*words: str) -> str:
        return subprocess.check_output(["git", *words], cwd=HOME, text=True).strip()

    if changed := git("status", "--porcelain", "--", *SOURCES):
        raise LabError(f"all figures come from one commit, and this is not committed: {changed.splitlines()[0]}")
    return git("log", "-1", "--format=%H", "--", *PRODUCT)[:8]


def busy_cores() -> float:
    def idle_s() -> float:
        return float(Path("/proc/uptime").read_text().split()[1])

    began, before = time.monotonic(), idle_s()
    time.sleep(5)
    return (os.cpu_count() or 1) - (idle_s() - before) / (time.monotonic() - began)


def measure(name: str, directory: Path, origin: str) -> str:
    words = f"bench/{BENCHMARKS[name]}".split()
    shown = " ".join(words).removesuffix(" --out")
    say(f"{name}: {shown}")
    if not wait_until(lambda: busy_cores() < QUIET_CORES, 300):
        raise LabError(f"other work has taken more than {QUIET_CORES} cores for five minutes")
    words += [str(directory / f"{name}.json")] if words[-1] == "--out" else []
    output = ""
    # Ctrl-C reaches the benchmark too, which is left to remove its hosts.
    with subprocess.Popen(words, cwd=HOME, stdout=subprocess.PIPE, text=True) as benchmark:
        try:
            for line in benchmark.stdout or ():
                print(line, end="", flush=True)
                output += line
        finally:
            benchmark.communicate(timeout=300)
    if benchmark.returncode != 0 or not table_in(output):
        raise LabError(f"{shown} has failed, or printed no table")
    return f"```\n# {origin}\nsudo {shown}\n```\n\n{table_in(output)}\n"


def main() -> int:
    asked = options()
    try:
        measured = commit()
        directory = asked.results.resolve() / measured
        directory.mkdir(parents=True, exist_ok=True)
        origin = f"commit {measured}"
        for name in [name for name in asked.only if origin not in part(PAGE.read_text(), name)[1]]:
            table = measure(name, directory, "{0}, on {cpus} cores ({machine})".format(origin, **machine()))
            if commit() != measured:
                raise LabError(f"the product has changed during {name}, so it has no result")
            if name == "failover":
                shutil.copyfile(directory / "failover.svg", CHART)
            replace(PAGE, filled(PAGE.read_text(), name, table))
        say(f"check the text of {PAGE}, and the figures that README.md repeats")
    except KeyboardInterrupt:
        return 130
    except (LabError, OSError, subprocess.SubprocessError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
