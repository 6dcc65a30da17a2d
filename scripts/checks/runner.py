"""Builds Matriarch, and runs the unit tests, the simulator's regressions and the main operations on real servers.

It goes on after a failure, and prints a summary. It exits with 1 if a step failed or could not run.
"""

import argparse
import shutil
import signal
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from checks.results import FAILED, LEFT_OUT, PASSED, Result, clock, summary
from checks.steps import IDLE, LOGS, Steps, command, log_file, log_of

STEPS: dict[str, Callable[[Steps], list[Result]]] = {
    "build": Steps.build,
    "scripts": lambda _: [command("scripts", *IDLE, "./dev", "scripts")],
    "console": lambda _: [command("console", *IDLE, "scripts/console", "check")],
    "gates": Steps.gates,
    "format": Steps.format,
    "unit": Steps.unit,
    "regressions": Steps.regressions,
    "smoke": Steps.smoke,
    "sim": Steps.sim,
    "integration": Steps.integration,
    "pg18": Steps.pg18,
}
DEFAULT = {"build", "unit", "regressions", "smoke"}
REST = set(STEPS) - DEFAULT - {"sim"}
ALL = set(STEPS) - {"regressions"}  # sim has them
NEED_NO_BUILD = {"scripts", "console", "gates", "format"}
# The lists of one stage run side by side. Maven's local repository has no lock, so steps without Maven come first in
# the second list: by their end the tests have downloaded their plugins.
STAGES = (
    (["build"],),
    (["unit", "smoke", "integration", "pg18"], ["regressions", "sim", "scripts", "console", "gates", "format"]),
)
SHOWN_LINES = 120


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev test", description=__doc__, epilog=f"steps: {', '.join(STEPS)}")
    parser.add_argument("steps", nargs="*", metavar="STEP", help="run only these, after the build if they need it")
    parser.add_argument("--all", action="store_true", help="run every step")
    parser.add_argument("--rest", action="store_true", help="after ./dev test: the other steps but sim, on its build")
    parser.add_argument("--skip", action="append", default=[], metavar="STEP", help="leave this step out")
    parser.add_argument("-D", action="append", default=[], metavar="NAME=VALUE", help="a property for Maven")
    parsed = parser.parse_intermixed_args()
    if parsed.all + parsed.rest + bool(parsed.steps) > 1:
        parser.error("give only one of --all, --rest and a list of steps")
    for step in parsed.steps + parsed.skip:
        if step not in STEPS:
            parser.error(f"no step is called {step}; the steps are {', '.join(STEPS)}")
    return parsed


def selected(options: argparse.Namespace) -> set[str]:
    if options.rest:
        return REST
    chosen = ALL if options.all else set(options.steps) or DEFAULT
    return chosen | {"build"} if chosen - NEED_NO_BUILD else chosen


def say(text: str) -> None:
    print(text + "\n", end="", flush=True)  # one write, because two threads print


def run(step: str, steps: Steps) -> list[Result]:
    say(f"==> {step} ({log_file(step)})")
    began = time.monotonic()
    try:
        results = STEPS[step](steps)
    except OSError as error:
        results = [Result(step, FAILED, problems=[str(error)])]
    passed = all(each.acceptable for each in results)
    if not passed and log_file(step).exists():
        lines = [line[:400] for line in log_of(step).splitlines() if line.strip() and not line.startswith("[INFO]")]
        say("\n".join(lines[-SHOWN_LINES:]))
    say(f"<== {step} {PASSED if passed else FAILED} in {clock(time.monotonic() - began)}")
    return results


def main() -> int:
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C ends the run, not just the current step
    options = arguments()
    chosen = selected(options)
    if not options.rest:
        shutil.rmtree(LOGS, ignore_errors=True)
    LOGS.mkdir(parents=True, exist_ok=True)
    steps = Steps(options.D, has_smoke=options.rest or "smoke" in chosen, has_fixed_seeds=chosen != DEFAULT)

    def in_order(names: list[str]) -> list[Result]:
        done = []
        for step in names:
            if step in chosen:
                done += [Result(step, LEFT_OUT)] if step in options.skip else run(step, steps)
        return done

    began = time.monotonic()
    with ThreadPoolExecutor() as threads:
        results = [each for stage in STAGES for done in threads.map(in_order, stage) for each in done]
    text = summary(results, time.monotonic() - began, LOGS)
    say("\n" + text)
    with (LOGS / "summary.txt").open("a") as file:
        file.write(text + "\n\n")
    return 0 if all(each.acceptable for each in results) else 1


if __name__ == "__main__":
    sys.exit(main())
