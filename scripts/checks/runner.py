"""Runs every step, also after a failure, and prints a summary. Exits with 1 if a step failed or could not run."""

import argparse
import shutil
import signal
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from checks.results import FAILED, LEFT_OUT, PASSED, Result, clock, summary
from checks.steps import LOGS, Steps, command, log_file, log_of

STEPS: dict[str, Callable[[Steps], list[Result]]] = {
    "build": Steps.build,
    "scripts": lambda _: [command("scripts", "./dev", "scripts")],
    "console": lambda _: [command("console", "scripts/console", "check")],
    "gates": Steps.gates,
    "format": Steps.format,
    "api": Steps.api,
    "unit": lambda steps: steps.tests("unit", "surefire"),
    "sim": Steps.sim,
    "integration": lambda steps: steps.tests("integration", "failsafe"),
    "pg18": Steps.pg18,
}
NEED_NO_BUILD = {"scripts", "console", "gates", "format"}
# The lists of one stage run side by side. Maven's local repository has no lock, so the simulator comes first:
# by its end the tests have downloaded their plugins.
STAGES = (
    (["build"], ["scripts", "console"]),
    (["unit", "integration", "pg18"], ["sim", "gates", "format", "api"]),
)
SHOWN_LINES = 120


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev test", description=__doc__, epilog=f"steps: {', '.join(STEPS)}")
    parser.add_argument("steps", nargs="*", metavar="STEP", help="run only these, after the build if they need it")
    parser.add_argument("--skip", action="append", default=[], metavar="STEP", help="leave this step out")
    parser.add_argument("-D", action="append", default=[], metavar="NAME=VALUE", help="a property for Maven")
    parsed = parser.parse_intermixed_args()
    for step in parsed.steps + parsed.skip:
        if step not in STEPS:
            parser.error(f"no step is called {step}; the steps are {', '.join(STEPS)}")
    return parsed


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
    chosen = set(options.steps or STEPS)
    if chosen - NEED_NO_BUILD:
        chosen.add("build")
    shutil.rmtree(LOGS, ignore_errors=True)
    LOGS.mkdir(parents=True)
    steps = Steps(options.D)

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
    (LOGS / "summary.txt").write_text(text + "\n")
    return 0 if all(each.acceptable for each in results) else 1


if __name__ == "__main__":
    sys.exit(main())
