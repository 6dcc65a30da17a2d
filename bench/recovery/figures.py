"""Comparing two measurements."""

from collections.abc import Callable
from statistics import median

from compare import say

Figures = dict[str, object]
Side = tuple[str, Callable[[], float]]


def alternate(runs: int, subject: Side, baseline: Side) -> Figures:
    """Each side goes first in every other run. The ratio is that of the medians, subject / baseline."""
    samples: dict[str, list[float]] = {subject[0]: [], baseline[0]: []}
    for number in range(runs):
        for name, measure in (subject, baseline) if number % 2 else (baseline, subject):
            samples[name].append(round(measure(), 2))
            say(f"run {number + 1} of {runs}: {name} {samples[name][-1]}")
    medians = {name: round(median(values), 2) for name, values in samples.items()}
    return {**medians, "ratio": round(medians[subject[0]] / medians[baseline[0]], 2), "samples": samples}
