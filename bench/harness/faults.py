"""The faults. Each is a context manager: entering injects it, leaving repairs what the HA system cannot repair."""

import signal
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from typing import Literal

from compare import say
from harness import processes
from harness.commands import LabError, last_lines
from harness.hosts import Hosts

SWITCHOVER_RETRY_S = 90


@dataclass(frozen=True)
class Fault:
    key: str
    title: str
    inject: Callable[[Hosts, str], AbstractContextManager[None]]
    target: Literal["primary", "standby", "ctl"] = "primary"
    needs_promotion: bool = False  # the repair waits until another host has acknowledged a write
    hold_s: float = 0  # and for at least this long

    @property
    def justified_leader_changes(self) -> int:
        return 1 if self.target == "primary" else 0


def kill(hosts: Hosts, host: str, role: str) -> None:
    found = processes.find(hosts.namespace(host), role)
    if not found:
        raise LabError(f"no {role} runs on host {host}")
    found[0].send(signal.SIGKILL)


@contextmanager
def switchover(hosts: Hosts, _: str) -> Iterator[None]:
    # It may be refused while a standby lags or a backup runs. patronictl exits with 0 even then.
    deadline = time.monotonic() + SWITCHOVER_RETRY_S
    while True:
        done = hosts.cluster("switchover", check=False)
        if done.returncode == 0 and "Switchover failed" not in done.stdout:
            break
        if time.monotonic() > deadline:
            raise LabError(f"switchover failed for {SWITCHOVER_RETRY_S} s: {last_lines(done.stdout)}")
        say(f"  switchover failed, retrying: {last_lines(done.stdout)}")
        time.sleep(3)
    yield


@contextmanager
def kill_postmaster(hosts: Hosts, host: str) -> Iterator[None]:
    kill(hosts, host, "postmaster")
    yield


@contextmanager
def kill_agent(hosts: Hosts, host: str) -> Iterator[None]:
    kill(hosts, host, "agent")
    yield


@contextmanager
def kill_orchestrator(hosts: Hosts, host: str) -> Iterator[None]:
    kill(hosts, host, "orchestrator")
    yield
    hosts.cluster("orchestrator")  # as its service manager would


@contextmanager
def crash(hosts: Hosts, host: str) -> Iterator[None]:
    hosts.script("net.sh", "crash", host)
    yield
    hosts.cluster("boot", host)


@contextmanager
def power_off(hosts: Hosts, host: str) -> Iterator[None]:
    hosts.script("net.sh", "power-off", host)
    yield
    hosts.cluster("boot", host)


@contextmanager
def cut(hosts: Hosts, host: str) -> Iterator[None]:
    hosts.script("net.sh", "cut", host)
    yield
    hosts.script("net.sh", "heal", host)


@contextmanager
def hang(hosts: Hosts, host: str) -> Iterator[None]:
    with processes.stopped(hosts.namespace(host), "postgres"):
        yield


FAULTS = {
    fault.key: fault
    for fault in (
        Fault("switchover", "switchover", switchover, needs_promotion=True),
        Fault("postmaster", "postmaster killed", kill_postmaster),
        Fault("host", "host lost", crash, needs_promotion=True),
        Fault("power", "host loses power", power_off, needs_promotion=True),
        Fault("cut", "primary cut off", cut, needs_promotion=True),
        Fault("hung", "primary hung", hang, needs_promotion=True),
        # 15 s is longer than the leader lease at the default pg_rto, so that the effects of its expiry are included.
        Fault("agent", "primary's agent killed", kill_agent, hold_s=15),
        Fault("orchestrator", "orchestrator killed", kill_orchestrator, "ctl", hold_s=15),
        Fault("standby-host", "standby's host lost", crash, "standby", hold_s=15),
        Fault("standby-power", "standby's host loses power", power_off, "standby", hold_s=15),
        Fault("standby-cut", "standby cut off", cut, "standby", hold_s=15),
        Fault("standby-postmaster", "standby's postmaster killed", kill_postmaster, "standby"),
    )
}
