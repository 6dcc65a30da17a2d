"""Stalls of up to 5 s: fsfreeze for a disk, SIGSTOP for processes."""

import random
import time
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Literal

from compare import say
from harness import processes
from harness.hosts import Hosts
from harness.monitor import Monitor
from soak.verdict import Step

LONGEST_S = 5.0


@dataclass(frozen=True)
class Stall:
    name: str
    target: Literal["primary", "standby", "ctl"]
    role: str  # "disk", or a role of harness.processes


STALLS = (
    Stall("stall of the primary's disk", "primary", "disk"),
    Stall("stall of a standby's disk", "standby", "disk"),
    Stall("stall of a standby's PostgreSQL", "standby", "postgres"),
    Stall("stall of a standby's host", "standby", "any"),
    Stall("stall of the primary's agent", "primary", "agent"),
    Stall("stall of a standby's agent", "standby", "agent"),
    Stall("stall of the orchestrator", "ctl", "orchestrator"),
)


def schedule(generator: random.Random) -> Iterator[tuple[Stall, float]]:
    """Rounds of all stalls, with their seconds: the longest in every other round, starting with the first."""
    while True:
        for shortest_s in (LONGEST_S, 1.0):
            for each in generator.sample(STALLS, len(STALLS)):
                yield each, round(generator.uniform(shortest_s, LONGEST_S), 1)


def stall(hosts: Hosts, monitor: Monitor, kind: Stall, seconds: float, standby: int) -> Step:
    """The step has the measured duration, which on a busy machine can exceed the requested one."""
    host = {"primary": monitor.primary, "standby": monitor.standbys()[standby], "ctl": "ctl"}[kind.target]
    clock, began, note = time.strftime("%T"), time.monotonic(), ""
    if kind.role == "disk":
        measured = float(hosts.script("disk.sh", "stall", host, str(seconds)).stdout.split()[-1])
    else:
        with processes.stopped(hosts.namespace(host), kind.role) as held:
            time.sleep(max(0, began + seconds - time.monotonic()) if held else 0)
        measured = round(time.monotonic() - began, 2) if held else 0.0
        note = "" if held else " (not running)"
    say(f"  {kind.name}, host {host}: {measured:.1f} s{note}")
    return Step(kind.name, clock, measured)
