"""Finding and signalling processes, only ever inside one of the lab's network namespaces."""

import contextlib
import os
import re
import signal
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

PATTERNS = {
    "postmaster": r"\S*/postgres (?!.*(--single|-C ))(.* )?-D ",
    "postgres": r"\S*/postgres |postgres: ",
    "agent": r"\S*java .* agent( |$)",
    "patroni": r"\S*python3? \S*/patroni ",
    "deadman": r"\S*(java|watchdog) .*DeadmanMain",
    "orchestrator": r"\S*java .* server --config ",
    "any": r"",
}


@dataclass(frozen=True, order=True)
class Process:
    started: int  # clock ticks since boot; distinguishes processes with the same id
    pid: int

    def alive(self) -> bool:
        return identify(self.pid) == self

    def send(self, number: signal.Signals) -> None:
        if self.alive():
            with contextlib.suppress(ProcessLookupError):
                os.kill(self.pid, number)


def identify(pid: int) -> Process | None:
    try:
        fields = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    except OSError:
        return None
    return None if fields[0] in "ZX" else Process(int(fields[19]), pid)


def has_role(command_line: str, role: str) -> bool:
    return re.match(PATTERNS[role], command_line) is not None


def find(namespace: Path, role: str) -> list[Process]:
    """The processes with that role, oldest first."""
    wanted = namespace.stat()
    found = []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            if os.path.samestat(os.stat(f"/proc/{pid}/ns/net"), wanted):
                command_line = Path(f"/proc/{pid}/cmdline").read_text(errors="replace").replace("\0", " ")
                if has_role(command_line, role) and (process := identify(int(pid))):
                    found.append(process)
    return sorted(found)


@contextlib.contextmanager
def stopped(namespace: Path, role: str) -> Iterator[set[Process]]:
    """SIGSTOP to all processes with that role, including those forked meanwhile; SIGCONT at the end."""
    held: set[Process] = set()
    try:
        while new := [process for process in find(namespace, role) if process not in held]:
            for process in new:
                held.add(process)
                process.send(signal.SIGSTOP)
        yield held
    finally:
        for process in held:
            process.send(signal.SIGCONT)
