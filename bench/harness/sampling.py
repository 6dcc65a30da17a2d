"""The main function of a benchmark that collects samples on the lab's hosts."""

import argparse
import json
import sys
from collections.abc import Callable, Iterable
from dataclasses import asdict
from typing import TypeVar

from harness.commands import LabError
from harness.hosts import Hosts, session
from results import replace

T = TypeVar("T")


def collect(
    asked: argparse.Namespace, key: str, measure: Callable[[Hosts], Iterable[T]], summary: Callable[[list[T]], str]
) -> int:
    """Saves each sample under `key` in --out, and prints the summary however the run ends. Returns the exit status."""
    samples: list[T] = []
    try:
        asked.out.parent.mkdir(parents=True, exist_ok=True)
        with session(asked.product.resolve()) as hosts:
            described = hosts.describe(asked.product)
            for sample in measure(hosts):
                samples.append(sample)
                replace(asked.out, json.dumps(described | {key: samples}, indent=2, default=asdict) + "\n")
    except KeyboardInterrupt:
        return 130
    except (LabError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    finally:
        if samples:
            print(summary(samples))
    return 0
