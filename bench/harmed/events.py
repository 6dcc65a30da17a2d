"""The events. Each is a context manager: entering runs the fault to its end, leaving undoes its preconditions."""

import signal
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass

from harness import processes
from harness.commands import LabError
from harness.hosts import Hosts


@dataclass(frozen=True)
class Cluster:
    hosts: Hosts
    primary: str
    is_patroni: bool

    @property
    def agent_role(self) -> str:
        return "patroni" if self.is_patroni else "agent"

    @property
    def standbys(self) -> list[str]:
        return [host for host in self.hosts.hosts if host != self.primary]


@dataclass(frozen=True)
class Event:
    title: str
    inject: Callable[[Cluster, float], AbstractContextManager[None]]
    seconds: float
    members: int = 3


def stall(cluster: Cluster, host: str, role: str, seconds: float) -> None:
    with processes.stopped(cluster.hosts.namespace(host), role) as held:
        if not held:
            raise LabError(f"nothing to stall on host {host}")
        time.sleep(seconds)


def crash(cluster: Cluster, targets: list[str], seconds: float) -> None:
    """The orchestrator starts Matriarch's agents again. Patroni is started at once, as by a service manager."""

    def agents() -> list[processes.Process]:
        return [each for host in targets for each in processes.find(cluster.hosts.namespace(host), cluster.agent_role)]

    if len(agents()) < len(targets):
        raise LabError("an agent was not running before its crash")
    end = time.monotonic() + seconds
    while True:
        for agent in agents():
            agent.send(signal.SIGKILL)
        if time.monotonic() >= end:
            break
        time.sleep(0.2)
    if cluster.is_patroni:
        for host in targets:
            cluster.hosts.cluster("start", host)


@contextmanager
def stall_agent(cluster: Cluster, seconds: float) -> Iterator[None]:
    stall(cluster, cluster.primary, cluster.agent_role, seconds)
    yield


@contextmanager
def stall_agent_in_pause(cluster: Cluster, seconds: float) -> Iterator[None]:
    program, option = ("ctl", "--wait") if cluster.is_patroni else ("cli", "--hands-off")
    cluster.hosts.cluster(program, "pause", "pg-test", option)
    time.sleep(2)  # for the agents to hear of it
    stall(cluster, cluster.primary, cluster.agent_role, seconds)
    yield
    cluster.hosts.cluster(program, "resume", "pg-test", *(["--wait"] if cluster.is_patroni else []))


@contextmanager
def crash_agent(cluster: Cluster, seconds: float) -> Iterator[None]:
    crash(cluster, [cluster.primary], seconds)
    yield


@contextmanager
def crash_all_agents(cluster: Cluster, seconds: float) -> Iterator[None]:
    crash(cluster, cluster.hosts.hosts, seconds)
    yield


@contextmanager
def drop_packets(cluster: Cluster, seconds: float) -> Iterator[None]:
    cluster.hosts.script("net.sh", "drop", cluster.primary, str(seconds))
    yield


@contextmanager
def stall_etcd(cluster: Cluster, seconds: float) -> Iterator[None]:
    stall(cluster, "etcd", "any", seconds)
    yield


@contextmanager
def stall_etcd_without_standby(cluster: Cluster, seconds: float) -> Iterator[None]:
    standby = cluster.standbys[-1]  # the client of port 5433 enters through the first
    cluster.hosts.script("net.sh", "cut", standby)
    time.sleep(2)
    stall(cluster, "etcd", "any", seconds)
    yield
    cluster.hosts.script("net.sh", "heal", standby)


EVENTS = {
    "stall": Event("the primary's agent stalls for 10 s", stall_agent, 10),
    "stall-single": Event("the only instance's agent stalls for 12 s", stall_agent, 12, members=1),
    "stall-paused": Event("the primary's agent stalls for 12 s in a pause", stall_agent_in_pause, 12),
    "crash": Event("the primary's agent crashes once", crash_agent, 0),
    "crash-all": Event("all agents crash for 15 s", crash_all_agents, 15),
    "network": Event("the primary's network is out for 2 s", drop_packets, 2),
    "network-long": Event("the primary's network is out for 12 s", drop_packets, 12),
    "etcd-standby": Event("etcd stalls for 9 s, with a standby down", stall_etcd_without_standby, 9),
    "etcd": Event("etcd stalls for 15 s", stall_etcd, 15),
}
