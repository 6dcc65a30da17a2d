"""The heavy work that runs beside pgbench, one workload after the other, on a thread of its own."""

import os
import random
import subprocess
import threading
import time
from collections.abc import Callable, Sequence

from compare import say
from harness.commands import LabError, last_lines, terminate, wait_until
from harness.hosts import Hosts
from harness.monitor import Monitor
from soak.verdict import Step
from soak.watch import ProcessWatch

TIMEOUT_S = 900
PAUSE_S = 3
SATURATION_S = 20
BUSY_LOOPS_PER_CORE = 4
COPY_ROWS_PER_SCALE = 20_000  # of about 170 bytes each: a quarter of the size of the pgbench tables

COMMANDS = ("backup", "reinit")
ALL = ("COPY", "CREATE INDEX", "VACUUM FULL", "CHECKPOINT", "CPU saturation", *COMMANDS)
# A reinit is an operator's repair, and the faults have to end without one.
DURING_FAULTS = tuple(name for name in ALL if name != "reinit")


class Workloads:
    def __init__(
        self, hosts: Hosts, monitor: Monitor, watch: ProcessWatch, scale: int, names: Sequence[str], seed: str
    ) -> None:
        self.steps: list[Step] = []
        self._hosts, self._monitor, self._watch, self._scale, self._names = hosts, monitor, watch, scale, names
        self._random = random.Random(seed)
        self._finish, self._abort = threading.Event(), threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def finish(self) -> bool:
        """Stops after the current workload, but not before each has run once. Returns whether it has stopped."""
        self._finish.set()
        return not self._thread.is_alive()

    def close(self) -> None:
        self._abort.set()
        self._thread.join()

    def _run(self) -> None:
        while True:
            for name in self._random.sample(self._names, len(self._names)):
                if self._abort.wait(PAUSE_S) or (self._finish.is_set() and len(self.steps) >= len(self._names)):
                    return
                self._step(name)

    def _step(self, name: str) -> None:
        clock, began, error = time.strftime("%T"), time.monotonic(), None
        try:
            self._action(name)()
        except Exception as failure:  # a thread that died here would make the test pass without the load
            error = str(failure) or repr(failure)
        if not self._abort.is_set():
            step = Step(name, clock, round(time.monotonic() - began, 1), error, may_be_refused=name in COMMANDS)
            self.steps.append(step)
            say(f"  {name}: {'failed after' if error else 'done in'} {step.seconds} s{f': {error}' if error else ''}")

    def _action(self, name: str) -> Callable[[], None]:
        return {
            "COPY": lambda: self._sql(
                "drop table if exists bulk",
                "create table bulk(id bigint, filler text default repeat(md5(random()::text), 4))",
                rf"\copy bulk(id) from program 'seq {self._scale * COPY_ROWS_PER_SCALE}'",
            ),
            "CREATE INDEX": lambda: self._sql(
                "drop index if exists soak", "create index soak on pgbench_accounts(abalance, aid)", "drop index soak"
            ),
            "VACUUM FULL": lambda: self._sql("vacuum full pgbench_accounts"),
            "CHECKPOINT": lambda: self._sql("checkpoint"),
            "CPU saturation": self._saturate_cpus,
            "backup": lambda: self._command("backup", "pg-test", "--type=full"),
            "reinit": self._reinit,
        }[name]

    def _sql(self, *statements: str) -> None:
        primary = self._monitor.primary

        def cancel() -> bool:
            return self._abort.is_set() or self._monitor.primary != primary

        self._hosts.psql(primary, *statements, timeout_s=TIMEOUT_S, cancel=cancel)

    def _command(self, *arguments: str) -> None:
        done = self._hosts.script(
            "matriarch.sh", "cli", *arguments, check=False, patience=TIMEOUT_S, cancel=self._abort.is_set
        )
        if done.returncode != 0:
            raise LabError(last_lines(done.stdout))

    def _reinit(self) -> None:
        host = self._random.choice(self._monitor.standbys())
        with self._watch.restart_expected(host):
            try:
                self._command("reinit", "pg-test", f"pg-test-{host}")
            finally:  # the clone may go on although the command failed
                since = time.monotonic()
                whole = wait_until(lambda: self._abort.is_set() or self._monitor.whole(since), TIMEOUT_S)
        if not whole:
            raise LabError(f"not all standbys were streaming {TIMEOUT_S} s after the reinit of host {host}")

    def _saturate_cpus(self) -> None:
        command = self._hosts.on("ctl", "sh", "-c", "while :; do :; done")
        loops = []
        try:
            for _ in range(BUSY_LOOPS_PER_CORE * len(os.sched_getaffinity(0))):
                loops.append(subprocess.Popen(command, stdin=subprocess.DEVNULL, start_new_session=True))
            self._abort.wait(SATURATION_S)
        finally:
            for loop in loops:
                terminate(loop)
