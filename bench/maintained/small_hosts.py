"""Gives each host's PostgreSQL little memory and a slow disk. Otherwise all share the machine's page cache."""

import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from harness.commands import LabError
from harness.hosts import Hosts

ROOT = Path("/sys/fs/cgroup")
MEMORY_BYTES = 256 << 20
READS_A_SECOND = 300


def data_directory(hosts: Hosts, host: str) -> Path:
    return hosts.directory / "nodes" / f"pg-test-{host}" / "data"


def postmaster(hosts: Hosts, host: str) -> str:
    return (data_directory(hosts, host) / "postmaster.pid").read_text().partition("\n")[0]


def evict_cache(hosts: Hosts, host: str) -> None:
    for path in data_directory(hosts, host).glob("base/*/[0-9]*"):
        with suppress(FileNotFoundError), path.open("rb") as file:
            os.fdatasync(file)
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def limits(directory: Path) -> dict[Path, dict[str, str]]:
    """The files of a control group in each hierarchy, for version 1 or 2."""
    number = directory.stat().st_dev
    device = Path(f"/sys/dev/block/{os.major(number)}:{os.minor(number)}")
    if not device.exists():
        raise LabError(f"{directory} is on no block device, so its reads cannot be throttled; set LAB_DIR")
    disk = (device / ("../dev" if (device / "partition").exists() else "dev")).read_text().strip()
    if (ROOT / "cgroup.controllers").exists():
        return {ROOT: {"memory.max": str(MEMORY_BYTES), "io.max": f"{disk} riops={READS_A_SECOND}"}}
    return {
        ROOT / "memory": {"memory.limit_in_bytes": str(MEMORY_BYTES)},
        ROOT / "blkio": {"blkio.throttle.read_iops_device": f"{disk} {READS_A_SECOND}"},
    }


def own_group(hierarchy: Path) -> Path:
    controller = "" if hierarchy == ROOT else hierarchy.name
    rows = (line.split(":", 2) for line in Path("/proc/self/cgroup").read_text().splitlines())
    return hierarchy / next(row[2] for row in rows if row[1] == controller).lstrip("/")


@contextmanager
def small_hosts(hosts: Hosts) -> Iterator[None]:
    """Limits the sessions that begin from now on."""
    origins: dict[Path, Path] = {}
    try:
        for hierarchy, files in limits(hosts.directory).items():
            own = own_group(hierarchy)
            for host in hosts.hosts:
                # In version 2 a group that has processes cannot have limited children.
                group = (ROOT if hierarchy == ROOT else own) / f"{hosts.prefix}-n{host}"
                group.mkdir(exist_ok=True)
                origins[group] = own
                for name, value in (files | {"cgroup.procs": postmaster(hosts, host)}).items():
                    (group / name).write_text(value)
        yield
    finally:
        for group, origin in origins.items():
            while processes := (group / "cgroup.procs").read_text().split():
                with suppress(ProcessLookupError):
                    (origin / "cgroup.procs").write_text(processes[0])
            group.rmdir()
