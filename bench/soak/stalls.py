"""Stalls of up to 15 s: fsfreeze for a disk, SIGSTOP for processes."""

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
from soak.watch import ProcessWatch

DATABASE_S = 5.0  # a database that stalls for much longer is rightly replaced
CONTROL_S = 15.0  # agents, the orchestrator and etcd
REPLACEMENT_S = 2  # for a signal that the orchestrator has sent just before the stall ended


@dataclass(frozen=True)
class Stall:
    name: str
    target: Literal["primary", "standby", "ctl", "etcd"]
    role: str  # "disk", or a role of harness.processes
    longest_s: float = DATABASE_S


STALLS = (
    Stall("stall of the primary's disk", "primary", "disk"),
    Stall("stall of a standby's disk", "standby", "disk"),
    Stall("stall of a standby's PostgreSQL", "standby", "postgres"),
    Stall("stall of a standby's host", "standby", "any"),
    Stall("stall of the primary's agent", "primary", "agent", CONTROL_S),
    Stall("stall of a standby's agent", "standby", "agent", CONTROL_S),
    Stall("stall of the orchestrator", "ctl", "orchestrator", CONTROL_S),
    Stall("stall of etcd", "etcd", "any", CONTROL_S),
)


def schedule(generator: random.Random) -> Iterator[tuple[Stall, float]]:
    """Rounds of all stalls, with their seconds: the longest in every other round, starting with the first."""
    while True:
        for longest in (True, False):
            for each in generator.sample(STALLS, len(STALLS)):
                yield each, each.longest_s if longest else round(generator.uniform(1, each.longest_s), 1)


def stall(hosts: Hosts, host: str, watch: ProcessWatch, kind: Stall, seconds: float, mode: str) -> Step:
    """The orchestrator replaces an agent that is stopped for long."""
    if kind.role != "agent" or seconds <= DATABASE_S:
        return stall_on(hosts, host, kind, seconds)
    with watch.replacement_expected(host, has_deadline=kind.target == "primary" and mode == "async"):
        step = stall_on(hosts, host, kind, seconds)
        time.sleep(REPLACEMENT_S)
        return step


def host_of(kind: Stall, monitor: Monitor, standby: int) -> str:
    return {"primary": monitor.primary, "standby": monitor.standbys()[standby]}.get(kind.target, kind.target)


def stall_on(hosts: Hosts, host: str, kind: Stall, seconds: float) -> Step:
    """The step has the measured duration, which on a busy machine can exceed the requested one."""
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
