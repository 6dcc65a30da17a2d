"""The clients whose acknowledged writes measure outage and loss."""

import itertools
import subprocess

from harness.hosts import Hosts
from harness.loss import lost_bytes, remainder_bytes, switch_point
from harness.topology import Topology
from lab import Writer
from observed import Observation, read

BESIDE_WAL_BYTES = 5000  # per write, so about 0.5 MB/s: enough to pass a pg_rpo of 1 MiB while a primary is cut off
_firsts = itertools.count(1, 10)  # every writer numbers its rows in its own range


class Writes:
    """lab/writer.py on the clients' host and, if `beside` names a database host, a second one on that host."""

    def __init__(self, hosts: Hosts, beside: str | None = None, application_port: int | None = None) -> None:
        """With `application_port`, a further client has one connection at a time, to the host that libpq chooses."""
        self._hosts = hosts
        self._first = next(_firsts)
        self._writers = [self._start("ctl", hosts.hosts, self._first, 0)]
        if beside:
            self._writers.append(self._start(beside, [beside], next(_firsts), BESIDE_WAL_BYTES))
        self._application = None
        if application_port:
            self._application = self._start("ctl", hosts.hosts, next(_firsts), 0, application_port)
            self._writers.append(self._application)
        # Its writes say nothing of the server that acknowledged them.
        self.seen = Observation([writer for writer in self._writers if writer is not self._application])

    def close(self) -> None:
        for writer in self._writers:
            writer.stop()
        self.seen.read()

    def application_times(self) -> list[float]:
        """When the writes of the client on `application_port` were acknowledged."""
        return [write.at for write in read(self._application.notes)] if self._application else []

    def acknowledged_since(self, since: float, other_than: str | None = None) -> bool:
        self.seen.read()
        return self.seen.others_since(self._hosts.address(other_than) if other_than else "", since)

    def loss(self, old_timeline: int, now: Topology) -> tuple[int, int | None, int]:
        """After close(): how many acknowledged writes the primary lacks, their bytes of WAL, and the remainder."""
        stored = set(self._hosts.psql(now.primary, f"select seq from w where seq >= {self._first * 10**9}"))
        writes = [*self.seen.writes, *(read(self._application.notes) if self._application else [])]
        lost = [(write.at, write.lsn) for write in writes if str(write.seq) not in stored]
        history = []
        if lost and now.timeline != old_timeline:
            history = self._hosts.psql(now.primary, f"select pg_read_file('pg_wal/{now.timeline:08X}.history')")
        switch = switch_point(history, old_timeline)
        return len(lost), lost_bytes([position for _, position in lost], switch), remainder_bytes(lost, switch)

    def _start(self, on: str, targets: list[str], first: int, wal_bytes: int, port: int | None = None) -> Writer:
        hosts = self._hosts
        notes = hosts.directory / f"writes-{first}.txt"
        environment = hosts.account() | {"WRITER_WAL_BYTES": str(wal_bytes)}
        addresses, user = ",".join(map(hosts.address, targets)), environment["PGUSER"]
        if port:
            addresses = addresses.replace(",", "+")
            environment["PGTARGETSESSIONATTRS"] = "read-write"
        arguments = [addresses, str(port or 5432), user, user, str(notes), str(first)]
        command = hosts.on(on, str(hosts.home / "lab" / "writer.py"), *arguments)
        process = subprocess.Popen(command, env=environment, stdin=subprocess.DEVNULL, start_new_session=True)
        return Writer(process, notes)
