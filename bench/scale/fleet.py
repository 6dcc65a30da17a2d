"""Names, addresses and inventories of the clusters. All addresses are on loopback."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Address

STAND_IN_PORT = 2222
MEMBERS = (1, 2, 3)


@dataclass(frozen=True)
class Cluster:
    name: str
    addresses: tuple[str, ...]  # the first is the primary's
    quorum: bool

    @property
    def mode(self) -> str:
        return "quorum" if self.quorum else "async"

    @property
    def primary(self) -> str:
        return f"{self.name}-1"


REAL = Cluster("pg-real", tuple(f"127.0.0.{10 + member}" for member in MEMBERS), quorum=True)


def stand_ins(count: int) -> list[Cluster]:
    """Every second one is in quorum mode. The addresses of the primaries are consecutive."""
    return [
        Cluster(
            f"pg-s{number:04}",
            tuple(str(IPv4Address(f"127.{member}.0.0") + number) for member in MEMBERS),
            quorum=number % 2 == 1,
        )
        for number in range(1, count + 1)
    ]


def real(count: int) -> list[Cluster]:
    """Every second one is in quorum mode."""
    return [
        Cluster(f"pg-r{number:02}", tuple(f"127.0.{member}.{number}" for member in MEMBERS), quorum=number % 2 == 1)
        for number in range(1, count + 1)
    ]


def inventory(clusters: Iterable[Cluster], variables: Sequence[str]) -> str:
    lines = ["all:", "  children:"]
    for cluster in clusters:
        lines += [f"    {cluster.name}:", "      hosts:"]
        lines += [
            f"        {address}: {{ pg_seq: {seq}, pg_role: {'primary' if seq == 1 else 'replica'} }}"
            for seq, address in enumerate(cluster.addresses, 1)
        ]
        own = [
            f"pg_cluster: {cluster.name}",
            f"pg_rpo: {0 if cluster.quorum else 2**20}",
            "pg_users: [{ name: test, password: test }]",
            "pg_databases: [{ name: test, owner: test }]",
            "pgbackrest_enabled: false",
        ]
        lines += ["      vars:", *(f"        {variable}" for variable in [*own, *variables])]
    return "\n".join(lines) + "\n"


def known_hosts(clusters: Iterable[Cluster], key: str, real_hosts: Iterable[str] = REAL.addresses) -> str:
    """One line for each host, as in a real fleet."""
    usual = [f"{address} {key}\n" for address in real_hosts]
    others = [f"[{address}]:{STAND_IN_PORT} {key}\n" for cluster in clusters for address in cluster.addresses]
    return "".join(usual + others)
