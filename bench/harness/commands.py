"""Running programs and waiting for conditions, always with a timeout."""

import contextlib
import os
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Mapping, Sequence


class LabError(Exception):
    """The run cannot continue on this cluster."""


def never() -> bool:
    return False


def wait_until(condition: Callable[[], object], timeout_s: float, interval_s: float = 0.1) -> bool:
    deadline = time.monotonic() + timeout_s
    while not condition():
        if time.monotonic() >= deadline:
            return False
        time.sleep(interval_s)
    return True


def run(
    command: Sequence[str], environment: Mapping[str, str], timeout_s: float, cancel: Callable[[], bool] = never
) -> subprocess.CompletedProcess[str]:
    """Runs a command to its end; stdout includes stderr. On timeout or cancellation the return code is -1."""
    # A file, because a daemon that the command starts would keep a pipe open.
    with tempfile.TemporaryFile("w+", errors="replace") as output:
        process = subprocess.Popen(
            command, env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True
        )
        try:
            in_time = wait_until(lambda: process.poll() is not None or cancel(), timeout_s, 0.05)
            code = process.poll()
        finally:
            terminate(process)
        output.seek(0)
        text = output.read()
    if code is None:
        return subprocess.CompletedProcess(
            command, -1, text + ("\ncancelled" if in_time else f"\ntimed out after {timeout_s:.0f} s")
        )
    return subprocess.CompletedProcess(command, code, text)


def terminate(process: subprocess.Popen[str] | subprocess.Popen[bytes]) -> None:
    """Ends a child that was started in its own session, together with its process group."""
    for number in (signal.SIGTERM, signal.SIGKILL):
        if process.poll() is None:
            with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
                os.killpg(process.pid, number)
                process.wait(10)


def last_lines(text: str, count: int = 2) -> str:
    return "; ".join([line.strip() for line in text.splitlines() if line.strip()][-count:])
