"""The lab's hosts, usable from several threads, and the lifetime of a run on them."""

import contextlib
import hashlib
import os
import shutil
import signal
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

from compare import HOME, alone, machine, say
from harness.commands import LabError, last_lines, never, run
from lab import Lab, postgresql_programs

STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


class Hosts(Lab):
    def __init__(self) -> None:
        super().__init__(HOME)
        self.environment.pop("PYTHONPATH", None)
        self.environment["LAB_SUPERUSER"] = "true"  # for CHECKPOINT, pg_stat_replication and timeline history files
        self.pg_bin = postgresql_programs()

    def sibling(self, number: int) -> "Hosts":
        """Hosts with the same build, settings and addresses, on a switch and in a directory of their own."""
        other = Hosts()
        other.home, other.prefix = self.home, f"{self.prefix}_{number}"
        other.directory = self.directory.with_name(f"{self.directory.name}_{number}")
        other.environment = self.environment | {"LAB_PREFIX": other.prefix, "LAB_DIR": str(other.directory)}
        return other

    def script(
        self,
        name: str,
        *arguments: str,
        check: bool = True,
        patience: float = 300,
        cancel: Callable[[], bool] = never,
    ) -> subprocess.CompletedProcess[str]:
        done = run([str(self.home / "lab" / name), *arguments], self.environment, patience, cancel)
        if check and done.returncode != 0:
            raise LabError(f"lab/{name} {' '.join(arguments)} failed: {last_lines(done.stdout, 5)}")
        return done

    def namespace(self, host: str) -> Path:
        return Path("/run/netns") / (f"{self.prefix}-{host}" if host in ("ctl", "etcd") else f"{self.prefix}-n{host}")

    def client(self, program: str, host: str, *arguments: str) -> list[str]:
        """The command line of a PostgreSQL client that connects from the clients' host."""
        return self.on("ctl", str(self.pg_bin / program), "-h", self.address(host), *arguments)

    def account(self) -> dict[str, str]:
        return super().account() | {"PGCONNECT_TIMEOUT": "30"}

    def psql(
        self, host: str, *statements: str, timeout_s: float = 120, cancel: Callable[[], bool] = never
    ) -> list[str]:
        arguments = ["-XAtq", "-v", "ON_ERROR_STOP=1", *(f"--command={statement}" for statement in statements)]
        done = run(self.client("psql", host, *arguments), self.account(), timeout_s, cancel)
        if done.returncode != 0:
            raise LabError(f"psql on host {host} failed: {last_lines(done.stdout)}")
        return done.stdout.splitlines()

    def set_parameters(self, parameters: dict[str, str]) -> None:
        """PostgreSQL settings of the clusters built from now on; the caller's LAB_PG_PARAMETERS override them."""
        words = [f"{name}={value}" for name, value in parameters.items()]
        self.environment["LAB_PG_PARAMETERS"] = " ".join([*words, os.environ.get("LAB_PG_PARAMETERS", "")]).strip()

    def require_free_space(self, gigabytes: float) -> None:
        free = shutil.disk_usage(self.directory.parent).free / 2**30
        if free < gigabytes:
            raise LabError(
                f"{self.directory.parent} has {free:.0f} GiB free and this run may need {gigabytes:.0f} GiB; "
                "set LAB_DIR to another file system or lower --scale"
            )

    def keep_logs(self, target: Path) -> None:
        """Copies the logs of all hosts and, for Matriarch, saves the output of `events` and `list`."""
        say(f"saving logs in {target}")
        target.mkdir(parents=True, exist_ok=True)
        if self.system and self.system.script == "matriarch.sh":
            for name, arguments in (("events.txt", ["events"]), ("events.json", ["events", "--output=json"])):
                (target / name).write_text(self.cluster("cli", *arguments, "pg-test", check=False, patience=60).stdout)
            (target / "list.txt").write_text(self.cluster("cli", "list", check=False, patience=60).stdout)
        for pattern in ("*.log", "*.yml", "writes-*.txt", "nodes/*/*/*.log*", "nodes/*/pgbackrest/*/*.log"):
            for source in self.directory.glob(pattern):
                copy = target / source.relative_to(self.directory)
                copy.parent.mkdir(parents=True, exist_ok=True)
                with contextlib.suppress(FileNotFoundError):
                    shutil.copyfile(source, copy)

    def describe(self, product: Path) -> dict[str, object]:
        """The machine and the versions under test."""

        def first_line(*command: str) -> str:
            if not shutil.which(command[0]):
                return "not installed"
            done = run(command, self.environment, 60)
            return done.stdout.partition("\n")[0] if done.returncode == 0 else "unknown"

        jar = self.home / "app" / "target" / "matriarch.jar"
        versions = {
            "Matriarch": first_line(str(self.home / "matriarch"), "--version"),
            "jar_sha256": hashlib.sha256(jar.read_bytes()).hexdigest(),
            "Patroni": first_line("patroni", "--version"),
            "PostgreSQL": first_line(str(self.pg_bin / "postgres"), "--version"),
            "etcd": first_line("etcd", "--version"),
        }
        commit = first_line("git", "-C", str(product), "describe", "--always", "--dirty")
        return machine() | {"commit": commit, "versions": versions}


def install_side_by_side(hosts: Hosts, directory: Path) -> None:
    """Matriarch looks for the new version beside the old one."""
    directory.chmod(0o755)
    old = directory / hosts.pg_bin.parent.name
    old.symlink_to(hosts.pg_bin.parent)
    (directory / "18").symlink_to(Path(os.environ["NEW_PG_BIN"]).parent)
    hosts.environment["PG_BIN"] = str(old / "bin")


@contextlib.contextmanager
def session(product: Path) -> Iterator[Hosts]:
    """Locks the hosts and pins the build. However the run ends, its processes, disks and files are removed."""
    hosts = Hosts()
    pinned = hosts.directory.with_name(hosts.directory.name + ".pinned")
    with alone(hosts.prefix):
        for number in STOP_SIGNALS:
            if number == signal.SIGINT or signal.getsignal(number) != signal.SIG_IGN:  # respects nohup
                signal.signal(number, interrupt)
        try:
            hosts.down()
            shutil.rmtree(pinned, ignore_errors=True)
            say(f"copying the build of {product}")
            hosts.script("pin.sh", str(product), str(pinned), patience=1200)
            hosts.home = pinned
            yield hosts
        finally:
            ignore_stop_signals()
            hosts.down()
            shutil.rmtree(pinned, ignore_errors=True)


@contextlib.contextmanager
def beside(hosts: Hosts, count: int) -> Iterator[list[Hosts]]:
    """A session's hosts and their siblings, `count` labs in all. However the run ends, the siblings are removed."""
    siblings = [hosts.sibling(number) for number in range(1, count)]
    try:
        yield [hosts, *siblings]
    finally:
        ignore_stop_signals()
        for sibling in siblings:
            sibling.down()


def interrupt(*_: object) -> None:
    ignore_stop_signals()  # a second Ctrl-C must not abort the cleanup
    raise KeyboardInterrupt


def ignore_stop_signals() -> None:
    # A handler instead of SIG_IGN, which child processes would inherit.
    for number in STOP_SIGNALS:
        signal.signal(number, lambda *_: None)
