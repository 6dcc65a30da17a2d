"""Polls every server over SQL. It asks no HA system, so all systems are judged in the same way."""

import contextlib
import copy
import ctypes
import os
import threading
import time

import psycopg2

from compare import say
from harness.commands import wait_until
from harness.hosts import Hosts
from harness.topology import Sample, Topology

INTERVAL_S = 0.2
CLONE_NEWNET = 0x40000000
# The WAL sender of pg_basebackup is "streaming" too, but has no replay position.
QUERY = """
select case when not pg_is_in_recovery() then left(pg_walfile_name(pg_current_wal_lsn()), 8) end,
       exists (select from pg_stat_wal_receiver where status = 'streaming'),
       count(distinct client_addr),
       coalesce(min(pg_current_wal_lsn() - flush_lsn), 0),
       coalesce(max(pg_current_wal_lsn() - replay_lsn), 0)
from pg_stat_replication where state = 'streaming' and replay_lsn is not null and not pg_is_in_recovery()
"""


class Monitor:
    def __init__(self, hosts: Hosts) -> None:
        self._hosts = hosts
        self._account = hosts.account()
        self._topology = Topology(hosts.hosts)
        self._lock = threading.Lock()
        self._stop = threading.Event()
        self._threads = [threading.Thread(target=self._poll, args=(host,), daemon=True) for host in hosts.hosts]
        for thread in self._threads:
            thread.start()

    def close(self) -> None:
        self._stop.set()
        for thread in self._threads:
            thread.join(3)

    def now(self) -> Topology:
        with self._lock:
            return copy.deepcopy(self._topology)

    @property
    def primary(self) -> str:
        return self._topology.primary

    @property
    def leader_changes(self) -> int:
        return self._topology.leader_changes

    def standbys(self) -> list[str]:
        primary = self.primary
        return [host for host in self._hosts.hosts if host != primary]

    def whole(self, since: float) -> bool:
        with self._lock:
            return self._topology.whole(max(since, time.monotonic() - 3))

    def await_whole(self, timeout_s: float) -> bool:
        since = time.monotonic()
        return wait_until(lambda: self.whole(since), timeout_s)

    def _poll(self, host: str) -> None:
        # A network namespace belongs to a thread: only this one moves to the clients' host.
        with self._hosts.namespace("ctl").open() as namespace:
            if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET) != 0:
                raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
        while not self._stop.is_set():
            with contextlib.suppress(psycopg2.Error):
                self._poll_one_connection(host)
            with self._lock:
                self._topology.disconnected(host)
            self._stop.wait(INTERVAL_S)

    def _poll_one_connection(self, host: str) -> None:
        connection = psycopg2.connect(
            host=self._hosts.address(host),
            port=5432,
            user=self._account["PGUSER"],
            dbname=self._account["PGDATABASE"],
            password=self._account["PGPASSWORD"],
            connect_timeout=2,
            tcp_user_timeout=1000,
            keepalives_idle=1,
            keepalives_interval=1,
        )
        with contextlib.closing(connection):
            connection.autocommit = True
            cursor = connection.cursor()
            cursor.execute(f"prepare sample as {QUERY}")
            while not self._stop.is_set():
                at = time.monotonic()
                cursor.execute("execute sample")
                timeline, receiving, standbys, flush_lag, replay_lag = cursor.fetchall()[0]
                timeline = int(timeline, 16) if timeline else None
                sample = Sample(at, timeline, receiving, standbys, int(flush_lag), int(replay_lag))
                with self._lock:
                    changed = self._topology.record(host, sample)
                if changed:
                    say(f"  host {host} is now primary, timeline {timeline}")
                self._stop.wait(INTERVAL_S)
