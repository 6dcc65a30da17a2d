"""The verdicts of ./dev release: where they are kept, which steps are still to run, and their table."""

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from pathlib import Path

from checks.results import FAILED, NOT_RUN, PASSED, clock

UNSTEADY = "UNSTEADY"


@dataclass(frozen=True)
class Verdict:
    step: str
    sources: str
    result: str
    seconds: float
    command: str


def load(file: Path) -> list[Verdict]:
    lines = file.read_text().splitlines() if file.exists() else []
    return [Verdict(**json.loads(line)) for line in lines if line.endswith("}")]  # a crash may have cut the last one


def append(file: Path, verdict: Verdict) -> None:
    with file.open("a") as out:
        out.write("\n" + json.dumps(asdict(verdict)))


def standing(step: str, sources: str, verdicts: Sequence[Verdict]) -> Verdict:
    """The last verdict on these sources, or else on any. A pass after a failure on the same sources is none."""
    own = [each for each in verdicts if each.step == step]
    last = ([each for each in own if each.sources == sources] or own or [Verdict(step, "", NOT_RUN, 0, "")])[-1]
    if last.result == PASSED and any(each.sources == last.sources and each.result == FAILED for each in own):
        return Verdict(step, last.sources, UNSTEADY, last.seconds, last.command)
    return last


def is_due(verdict: Verdict, sources: str, only_failed: bool) -> bool:
    return verdict.result != PASSED if only_failed else verdict.sources != sources


def qualifies(table: Sequence[Verdict], sources: str) -> bool:
    return all(each.result == PASSED and each.sources == sources for each in table)


def render(table: Sequence[Verdict], sources: str) -> str:
    width = max(len(each.step) for each in table)
    row = f"{{:<{width}}}  {{:<8}}  {{:>7}}  {{}}".format
    lines = [row("step", "result", "time", "sources")]
    for each in table:
        time = clock(each.seconds) if each.sources else ""
        lines.append(row(each.step, each.result, time, "these" if each.sources == sources else each.sources).rstrip())
    passed = [each for each in table if each.result == PASSED]
    current = sum(each.sources == sources for each in passed)
    verdict = "QUALIFIED" if qualifies(table, sources) else "NOT QUALIFIED"
    total = clock(sum(each.seconds for each in table))
    return "\n".join(
        [*lines, "", f"{verdict}: {len(passed)} of {len(table)} steps passed, {current} on sources {sources}; {total}"]
    )
