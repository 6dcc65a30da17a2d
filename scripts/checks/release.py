"""Runs every test that a release needs, and prints one table. Exits with 0 if all have passed on these sources."""

import argparse
import hashlib
import json
import os
import re
import secrets
import shlex
import signal
import subprocess
import sys
import time
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from fnmatch import fnmatch
from pathlib import Path

from checks import verdicts
from checks.results import FAILED, PASSED, Result, clock, count_tests

SKIPPED = "SKIPPED"
SEEDS = 1000
HUNG_AFTER = "3h"
LONG_TESTS = ("*SystemIT", "InstallationIT", "LiveIT")
ON_DEBIAN_13 = ("GettingStartedSystemIT", "PackageSystemIT")
EXAMPLES = """examples:
  ./dev release                     run what has no verdict on these sources; Ctrl-C and run it again to resume
  ./dev release --failed            run what has failed or has never run, whatever the sources were
  ./dev release 'seeds:*' mutants   run these steps again
  ./dev release --show              only print the table"""


@dataclass(frozen=True)
class Step:
    name: str
    words: Sequence[str]
    has_reports: bool = False
    may_skip: int = 0


def sources_hash() -> str:
    """Of the files that git does not ignore, without the docs."""
    listing = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", ":!docs", ":!*.md"]
    digest = hashlib.sha256()
    for name in sorted(set(subprocess.check_output(listing).split(b"\0"))):
        file = Path(os.fsdecode(name))
        if file.is_file():
            digest.update(name + b"\0" + hashlib.sha256(file.read_bytes()).digest())
    return digest.hexdigest()[:12]


def long_tests() -> list[str]:
    return sorted({file.stem for name in LONG_TESTS for file in Path().glob(f"*/src/test/java/**/{name}.java")})


def profiles() -> list[str]:
    """The simulator lists them when it refuses a name."""
    said = subprocess.run(["./matriarch", "simulate", "--profile", "?"], capture_output=True, text=True).stderr
    found = re.search(r"use one of (.*), or the name of a fault", said)
    if not found:
        sys.exit(f"{said}error: the simulator has not listed its profiles")
    return found[1].split(", ")


def fresh_seeds(profile: str) -> Step:
    first = 10**8 + secrets.randbelow(10**9)
    seeds = f"{first}..{first + SEEDS - 1}"
    return Step(f"seeds:{profile}", ["./matriarch", "simulate", "--profile", profile, "--seeds", seeds])


def all_steps() -> list[Step]:
    debian_13 = ["env", "TEST_HOSTS_DEBIAN=13"]
    # The variable alone affects only the tests that boot hosts under systemd.
    in_debian_13 = [*debian_13, "scripts/test-hosts", "exec"]
    return [
        Step("ci", ["env", "CI=1", ".ci/run"]),
        Step("mutants", ["./matriarch", "simulate", "--mutants"]),
        *(Step(f"system:{test}", ["./dev", "system", test], True) for test in long_tests()),
        Step("stores", ["./dev", "stores"], True),
        # One test is of the slot synchronization that PostgreSQL has from version 17 on.
        *(Step(f"matrix:{each}", ["./dev", "matrix", str(each)], True, int(each < 17)) for each in range(14, 19)),
        Step("console", ["./dev", "console"]),
        Step("soak", ["./dev", "soak", "--minutes", "2", "--faults", "2", "--scale", "5"]),
        Step("years", ["bench/years", "--runs", "1"]),
        Step("debian13:demo", [*in_debian_13, "./matriarch", "demo", "--once"]),
        *(Step(f"debian13:{test}", [*debian_13, "./dev", "system", test], True) for test in ON_DEBIAN_13),
        Step("debian13:TwoInstallationsSystemIT", [*in_debian_13, "./dev", "system", "TwoInstallationsSystemIT"], True),
        *map(fresh_seeds, profiles()),
    ]


def judge(code: int, reports: Sequence[Path], may_skip: int = 0) -> str:
    """For a step with test reports: Maven also succeeds if every test was skipped, or none was found."""
    result = Result("", PASSED if code == 0 else FAILED)
    for directory in reports:
        count_tests(result, directory)
    is_incomplete = result.skipped > may_skip or not result.tests
    return SKIPPED if result.verdict == PASSED and is_incomplete else result.verdict


def with_failed_seeds(step: Step, last: verdicts.Verdict) -> list[Step]:
    """Seeds that have failed run again before fresh ones count."""
    if not step.name.startswith("seeds:") or last.result != FAILED:
        return [step]
    return [Step(step.name, shlex.split(last.command)), step]


def call(words: Sequence[str], log: Path) -> int:
    """timeout gives the step a process group, and ends all of it. Ctrl-C does not reach that group."""
    limited = ["timeout", "--verbose", "--kill-after=1m", HUNG_AFTER, *words]
    with log.open("a") as out, subprocess.Popen(limited, stdin=subprocess.DEVNULL, stdout=out, stderr=out) as step:
        try:
            return step.wait()
        except KeyboardInterrupt:
            step.terminate()
            step.wait()
            sys.exit(130)


def run(step: Step, sources: str, directory: Path) -> verdicts.Verdict:
    log = directory / f"{sources}-{step.name.replace(':', '-')}.log"
    command = shlex.join(step.words)
    print(f"==> {step.name}: {command} ({log})", file=sys.stderr, flush=True)
    for stale in Path().glob("*/target/failsafe-reports/TEST-*.xml"):
        stale.unlink()
    began = time.monotonic()
    code = call(step.words, log)
    if sources_hash() != sources:
        sys.exit(f"error: the sources have changed during {step.name}, so it has no verdict")
    result = PASSED if code == 0 else FAILED
    if step.has_reports:
        result = judge(code, list(Path().glob("*/target/failsafe-reports")), step.may_skip)
    seconds = round(time.monotonic() - began, 1)
    print(f"<== {step.name} {result} in {clock(seconds)}", file=sys.stderr, flush=True)
    return verdicts.Verdict(step.name, sources, result, seconds, command)


def parser() -> argparse.ArgumentParser:
    state = Path(os.environ.get("XDG_STATE_HOME") or Path.home() / ".local/state", "matriarch/release")
    parser = argparse.ArgumentParser(
        prog="./dev release", description=__doc__, epilog=EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("steps", nargs="*", metavar="STEP", help="run only these, whatever their verdict; * matches")
    parser.add_argument("--failed", action="store_true", help="run only what has not passed")
    parser.add_argument("--show", action="store_true", help="run nothing")
    parser.add_argument("--output", choices=("text", "json"), default="text")
    parser.add_argument("--results", type=Path, default=state, metavar="DIR", help=f"verdicts and logs ({state})")
    return parser


def main() -> int:
    arguments = parser()
    options = arguments.parse_intermixed_args()
    steps, sources, file = all_steps(), sources_hash(), options.results / "verdicts.jsonl"
    for pattern in options.steps:
        if not any(fnmatch(step.name, pattern) for step in steps):
            arguments.error(f"no step is called {pattern}; ./dev release --show lists them")
    for ending in (signal.SIGHUP, signal.SIGTERM):
        if signal.getsignal(ending) != signal.SIG_IGN:
            signal.signal(ending, signal.default_int_handler)
    options.results.mkdir(parents=True, exist_ok=True)
    for step in [] if options.show else steps:
        is_named = any(fnmatch(step.name, pattern) for pattern in options.steps)
        last = verdicts.standing(step.name, sources, verdicts.load(file))
        is_due = verdicts.is_due(last, sources, options.failed)
        if (is_named and (is_due or not options.failed)) if options.steps else is_due:
            for part in with_failed_seeds(step, last):
                verdict = run(part, sources, options.results)
                if verdict.result != PASSED:
                    break
            verdicts.append(file, verdict)
    table = [verdicts.standing(step.name, sources, verdicts.load(file)) for step in steps]
    qualified = verdicts.qualifies(table, sources)
    if options.output == "json":
        print(json.dumps({"sources": sources, "qualified": qualified, "steps": [asdict(each) for each in table]}))
    else:
        print(verdicts.render(table, sources))
    return 0 if qualified else 1


if __name__ == "__main__":
    sys.exit(main())
