"""Reboots all hosts of a cluster, on hosts with a real systemd, while one client enters through each."""

import os
import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from itertools import pairwise
from pathlib import Path
from statistics import median
from threading import Event

import psycopg2

from compare import HOME, say
from harness.commands import LabError, last_lines, wait_until

SUBNET = "10.213.73"
ADDRESSES = [f"{SUBNET}.{host}" for host in (11, 12, 13)]
TEST_HOSTS = [str(HOME / "scripts" / "test-hosts"), "--name", "reboots"]
API = "127.0.0.1:7473"
PAUSE_S = 0.5
INVENTORY = """
all:
  children:
    etcd: {{ hosts: {{ {0}: {{}}, {1}: {{}}, {2}: {{}} }} }}
    pg-test:
      hosts:
        {0}: {{ pg_seq: 1, pg_role: primary }}
        {1}: {{ pg_seq: 2, pg_role: replica }}
        {2}: {{ pg_seq: 3, pg_role: replica }}
      vars:
        pg_cluster: pg-test
        pg_rpo: 0
        pgbouncer_poolmode: transaction
        pgbackrest_enabled: false
        pg_parameters: {{ shared_buffers: 32MB }}
        pg_users: [{{ name: app, password: app-secret, pgbouncer: true }}]
        pg_databases: [{{ name: app, owner: app }}]
""".format(*ADDRESSES)


def call(*command: str) -> str:
    environment = os.environ | {"MATRIARCH_URL": f"http://{API}"}
    done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=1800, check=False)
    if done.returncode != 0:
        raise LabError(f"{' '.join(command)} failed: {last_lines(done.stdout + done.stderr, 8)}")
    return done.stdout


def write(address: str, stop: Event) -> tuple[list[float], int]:
    """The times of its commits, and how many of its sessions have ended in an error."""
    commits, errors = [], 0
    while not stop.wait(0.1):
        has_written = False
        try:
            with closing(psycopg2.connect(f"postgresql://app:app-secret@{address}:5433?connect_timeout=2")) as session:
                session.autocommit = True
                while not stop.wait(0.01):
                    session.cursor().execute("SELECT pg_logical_emit_message(true, 'bench', '')")
                    commits.append(time.monotonic())
                    has_written = True
        except psycopg2.Error:
            errors += has_written
    return commits, errors


def trial(matriarch: list[str]) -> dict[str, float]:
    stop = Event()
    with ThreadPoolExecutor() as threads:
        clients = [threads.submit(write, address, stop) for address in ADDRESSES]
        try:
            say(call(*matriarch, "host", "maintain", "--reboot"))
        finally:
            stop.set()
    commits = sorted(commit for client in clients for commit in client.result()[0])
    gaps = [later - earlier for earlier, later in pairwise(commits)]
    return {
        "duration, s": sum(gaps),
        "longest time without any commit, s": max(gaps),
        f"such pauses above {PAUSE_S} s": sum(gap > PAUSE_S for gap in gaps),
        "errors of 3 clients, beyond one for its own host": sum(client.result()[1] - 1 for client in clients),
    }


def measure_reboots(product: Path, runs: int) -> None:
    java = [f"{os.environ['JAVA_HOME']}/bin/java", "-XX:-UseBASE64Intrinsics", "-jar", str(product)]
    matriarch = java if product.is_file() else [str(product / "matriarch")]
    with ExitStack() as cleanup:
        directory = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        cleanup.callback(call, *TEST_HOSTS, "down")
        say("booting and preparing three hosts")
        call(*TEST_HOSTS, "up", "3", "--subnet", SUBNET)
        keys = call(*TEST_HOSTS, "directory").strip()
        inventory, config, log = (directory / name for name in ("inventory.yml", "matriarch.conf", "server.log"))
        inventory.write_text(INVENTORY)
        config.write_text(
            f'matriarch {{ http.listen = "{API}", cluster.listen = "127.0.0.1:25573", data-directory = "{directory}"\n'
            "http.require-token = false\n"
            f'ssh {{ identity-file = "{keys}/admin_key", known-hosts = "{keys}/known_hosts" }} }}'
        )
        login = ["--ssh-user=admin", f"--ssh-key={keys}/admin_key"]
        call(*matriarch, "prepare", str(inventory), f"--config={config}", *login)
        output = cleanup.enter_context(log.open("w"))
        start = [*matriarch, "server", f"--config={config}"]
        server = subprocess.Popen(start, cwd=directory, stdout=output, stderr=output)
        cleanup.enter_context(server)
        cleanup.callback(server.kill)
        if not wait_until(lambda: "ready, 0 clusters" in log.read_text(), 120):
            raise LabError(f"the orchestrator has not started: {last_lines(log.read_text(), 5)}")
        call(*matriarch, "apply", str(inventory))
        results = [trial(matriarch) for _ in range(runs)]
    print("| figure | median (range) |\n|---|--:|")
    for title in results[0]:
        values = [result[title] for result in results]
        print(f"| {title} | {median(values):.2f} ({min(values):.2f}-{max(values):.2f}) |")
