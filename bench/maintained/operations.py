"""The operations that are measured, on each system that has them."""

from collections.abc import Callable
from dataclasses import dataclass

from harness.hosts import Hosts

DIRECT, POOLED = 5432, 5433


def nothing(_: Hosts) -> None:
    return


@dataclass(frozen=True)
class Operation:
    """`run` is measured; `undo` makes it possible again."""

    port: int
    run: Callable[[Hosts], None]
    undo: Callable[[Hosts], None] = nothing
    prepare: Callable[[Hosts], object] = nothing


def matriarch(hosts: Hosts, *arguments: str) -> None:
    hosts.script("matriarch.sh", "cli", *arguments, patience=900)


def restart_under_patroni(hosts: Hosts) -> None:
    """Patroni's recipe for a minor upgrade. The switchover restarts the primary."""
    hosts.cluster("ctl", "restart", "pg-test", "--role=replica", "--force")
    hosts.recover("restart", "", 120)
    hosts.cluster("switchover")


def adopt(hosts: Hosts) -> None:
    inventory = hosts.directory / "adopted.yml"
    if not inventory.exists():
        hosts.script("matriarch.sh", "beside")
    inventory.unlink(missing_ok=True)
    matriarch(hosts, "adopt", "--patroni", f"http://{hosts.address('1')}:8008", "--out", str(inventory))
    matriarch(hosts, "adopt", str(inventory))


OPERATIONS = {
    "restart": {
        "matriarch.sh": Operation(POOLED, lambda hosts: matriarch(hosts, "restart", "pg-test", "--rolling")),
        "patroni.sh": Operation(POOLED, restart_under_patroni),
    },
    "major": {
        "matriarch.sh": Operation(
            POOLED,
            lambda hosts: matriarch(hosts, "upgrade", "pg-test", "--to=18"),
            lambda hosts: matriarch(hosts, "upgrade", "pg-test", "--rollback", "--yes"),
        ),
    },
    "site": {
        "matriarch.sh": Operation(
            POOLED,
            lambda hosts: matriarch(hosts, "site", "switchover", "pg-far"),
            lambda hosts: matriarch(hosts, "site", "switchover", "pg-test"),
            prepare=lambda hosts: hosts.script("matriarch.sh", "site", patience=900),
        ),
    },
    "adoption": {
        "patroni.sh": Operation(DIRECT, adopt, lambda hosts: matriarch(hosts, "release", "pg-test", "--to-patroni")),
    },
}
