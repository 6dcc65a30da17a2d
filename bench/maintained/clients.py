"""The clients that write while an operation runs."""

import subprocess
import time
from dataclasses import dataclass

from harness.commands import LabError, terminate, wait_until
from harness.hosts import Hosts
from lab import Writer
from observed import Observation

STEADY_S = 3
TIMEOUT_S = 120


@dataclass(frozen=True)
class Gap:
    seconds: float
    failed_writes: int


class Clients:
    """lab/writer.py, whose pauses are measured, and pgbench. Both use `port` of `targets`."""

    def __init__(self, hosts: Hosts, targets: list[str], port: int, rate: int) -> None:
        self._hosts, self._port, self._rate = hosts, port, rate
        self._notes = hosts.directory / f"writes-{time.monotonic_ns()}.txt"
        user, addresses = hosts.account()["PGUSER"], ",".join(map(hosts.address, targets))
        command = [str(hosts.home / "lab" / "writer.py"), addresses, str(port), user, user, str(self._notes)]
        self._processes = [self._start(hosts.on("ctl", *command))]
        self._seen = Observation([Writer(self._processes[0], self._notes)])

    def start_pgbench(self, host: str) -> None:
        options = [f"--port={self._port}", "--no-vacuum", "--client=4", f"--rate={self._rate}", "--time=100000"]
        # pgbench exits when its sessions end, so it is started again.
        again = ["sh", "-c", 'while :; do "$@"; sleep 0.2; done', "sh"]
        pgbench = [str(self._hosts.pg_bin / "pgbench"), "-h", self._hosts.address(host), *options]
        self._processes.append(self._start(self._hosts.on("ctl", *again, *pgbench)))
        has_committed = "select max(mtime) > localtimestamp - interval '1 s' from pgbench_history"
        if not wait_until(lambda: self._hosts.psql(host, has_committed) == ["t"], TIMEOUT_S, 0.5):
            raise LabError(f"pgbench did not commit within {TIMEOUT_S} s; see clients.log")

    def await_steady(self) -> None:
        def is_steady() -> bool:
            self._seen.read()
            now = time.monotonic()
            return bool(self._seen.steady(now - STEADY_S, now))

        if not wait_until(is_steady, TIMEOUT_S, 0.5):
            raise LabError(f"writes were not steady within {TIMEOUT_S} s")

    def gap_since(self, since: float) -> Gap:
        self.await_steady()
        failed = sum(line.split()[2:3] == ["err"] for line in self._notes.read_text().splitlines())
        return Gap(self._seen.outage(since, self._seen.clients[-1].at), failed)

    def close(self) -> None:
        for process in self._processes:
            terminate(process)

    def _start(self, command: list[str]) -> subprocess.Popen[bytes]:
        with (self._hosts.directory / "clients.log").open("a") as log:
            return subprocess.Popen(
                command,
                env=self._hosts.account(),
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
