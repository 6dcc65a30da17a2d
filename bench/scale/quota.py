"""CPU quotas for the orchestrators, in cgroups of version 1 or 2."""

import contextlib
from collections.abc import Iterator
from pathlib import Path

from harness.commands import wait_until

ROOT = Path("/sys/fs/cgroup")
PERIOD_US = 100_000


def remove(group: Path) -> None:
    wait_until(lambda: not (group / "cgroup.procs").read_text(), 30)
    group.rmdir()


@contextlib.contextmanager
def groups(name: str, count: int, percent: int) -> Iterator[list[str]]:
    """The files by which a process joins each group. All processes have to have ended before the context does."""
    quota_us = PERIOD_US * percent // 100
    is_unified = (ROOT / "cgroup.controllers").exists()
    if is_unified and count:
        (ROOT / "cgroup.subtree_control").write_text("+cpu")
    made = [(ROOT if is_unified else ROOT / "cpu") / f"{name}-{number}" for number in range(count)]
    with contextlib.ExitStack() as cleanup:
        for group in made:
            group.mkdir()
            cleanup.callback(remove, group)
            (group / ("cpu.max" if is_unified else "cpu.cfs_quota_us")).write_text(str(quota_us))
        yield [str(group / "cgroup.procs") for group in made]
