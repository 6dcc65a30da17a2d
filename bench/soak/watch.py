"""Notices when a postmaster, an agent, a deadman or the orchestrator exits."""

import contextlib
import threading
import time
from collections.abc import Iterator

from compare import say
from harness import processes
from harness.hosts import Hosts


class ProcessWatch:
    def __init__(self, hosts: Hosts) -> None:
        self._hosts = hosts
        self._expected = [(host, role) for host in hosts.hosts for role in ("postmaster", "agent", "deadman")]
        self._expected.append(("ctl", "orchestrator"))
        self._known: dict[tuple[str, str], processes.Process] = {}
        self._exempt: set[tuple[str, str]] = set()
        self._lock = threading.RLock()
        self.exited: list[str] = []

    def missing(self) -> list[str]:
        return [
            f"{role} on host {host}"
            for host, role in self._expected
            if not processes.find(self._hosts.namespace(host), role)
        ]

    def check(self) -> None:
        """Records each known process that has exited, and watches its successor from then on."""
        with self._lock:
            for host, role in self._expected:
                if (host, role) in self._exempt:
                    continue
                known = self._known.get((host, role))
                if known and known.alive():
                    continue
                if known:
                    self.exited.append(f"{role} on host {host} (pid {known.pid}) exited by {time.strftime('%T')}")
                    say(f"  {self.exited[-1]}")
                    del self._known[host, role]
                if found := processes.find(self._hosts.namespace(host), role):
                    self._known[host, role] = found[0]

    @contextlib.contextmanager
    def restart_expected(self, host: str, role: str = "postmaster") -> Iterator[None]:
        """This process of this host may restart meanwhile."""
        with self._lock:
            self.check()
            self._exempt.add((host, role))
            self._known.pop((host, role), None)
        try:
            yield
        finally:
            with self._lock:
                self._exempt.remove((host, role))
                self.check()

    @contextlib.contextmanager
    def replacement_expected(self, host: str, has_deadline: bool) -> Iterator[None]:
        """The agent may be replaced meanwhile. If it is, a watchdog without a deadline exits with it."""
        with self._lock:
            self.check()
            agent = self._known.get((host, "agent"))
            self._exempt.add((host, "deadman"))
        try:
            with self.restart_expected(host, "agent"):
                yield
        finally:
            with self._lock:
                if agent and not agent.alive() and not has_deadline:
                    self._known.pop((host, "deadman"), None)
                self._exempt.remove((host, "deadman"))
                self.check()
