"""Verdicts from Maven's output and Surefire's reports, and the summary of a run."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree

PASSED, FAILED, NOT_RUN, LEFT_OUT = "passed", "FAILED", "NOT RUN", "left out"
MOST_PROBLEMS = 20
REACTOR_LINE = re.compile(r"^\[INFO\] (\S+) \.+ (SUCCESS|FAILURE) \[ *([\d:.,]+) (s|min|h)\]", re.MULTILINE)


@dataclass
class Result:
    step: str
    verdict: str
    seconds: float = 0
    module: str = ""
    tests: int = 0
    failed: int = 0
    skipped: int = 0
    problems: list[str] = field(default_factory=list)

    @property
    def acceptable(self) -> bool:
        return self.verdict in (PASSED, LEFT_OUT)

    @property
    def name(self) -> str:
        return f"{self.step} {self.module}".strip()


def of_modules(step: str, modules: Iterable[str], log: str) -> list[Result]:
    """A module passes only if the reactor summary says so: with --fail-never, Maven's exit code is 0 after failures."""
    results = {module: Result(step, NOT_RUN, module=module) for module in modules}
    for module, status, time, unit in REACTOR_LINE.findall(log):
        if module in results:
            results[module] = Result(step, PASSED if status == "SUCCESS" else FAILED, seconds_of(time, unit), module)
    return list(results.values())


def seconds_of(time: str, unit: str) -> float:
    if unit == "s":
        return float(time.replace(",", "."))
    larger, smaller = time.split(":")
    return (int(larger) * 60 + int(smaller)) * (60 if unit == "h" else 1)


def count_tests(result: Result, reports: Path) -> None:
    for report in sorted(reports.glob("TEST-*.xml")):
        try:
            cases = ElementTree.parse(report).findall("testcase")
        except ElementTree.ParseError as error:
            result.problems.append(f"cannot read {report}: {error}")
            continue
        for case in cases:
            result.tests += 1
            result.skipped += case.find("skipped") is not None
            for fault in (case.findall("failure") + case.findall("error"))[:1]:
                result.failed += 1
                why = " ".join((fault.get("message") or fault.get("type") or "").split())
                result.problems.append(f"{case.get('classname', '').rpartition('.')[2]}#{case.get('name')}: {why}")
    if result.problems:
        result.verdict = FAILED
    elif result.verdict == FAILED:
        result.problems.append("no test failed: a test JVM crashed or did not start")


def clock(seconds: float) -> str:
    return "{}:{:02}".format(*divmod(round(seconds), 60))


def summary(results: Sequence[Result], seconds: float, logs: Path) -> str:
    row = "{:<26} {:<8} {:>6} {:>6} {:>6} {:>7}".format
    lines = [row("step", "result", "time", "tests", "failed", "skipped")]
    for each in results:
        if each.tests:
            lines.append(row(each.name, each.verdict, clock(each.seconds), each.tests, each.failed, each.skipped))
        elif not each.module or each.verdict != PASSED:
            lines.append(row(each.name, each.verdict, clock(each.seconds), "", "", "").rstrip())
    for each in results:
        if each.problems:
            lines += ["", f"{each.name}:", *(f"  {problem[:240]}" for problem in each.problems[:MOST_PROBLEMS])]
            if len(each.problems) > MOST_PROBLEMS:
                lines.append(f"  and {len(each.problems) - MOST_PROBLEMS} more")
    verdict = PASSED if all(each.acceptable for each in results) else FAILED
    tests, failed = sum(each.tests for each in results), sum(each.failed for each in results)
    return "\n".join([*lines, "", f"{verdict} in {clock(seconds)}: {tests} Java tests, {failed} failed; logs: {logs}"])
