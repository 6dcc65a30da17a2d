"""Stands in for a member from the end of its agent until its Patroni has started. It repeats the agent's answers to
health checks, and keeps the member's keys in etcd, which vip-manager and confd follow. It ends when its marker file is
deleted. Loaded by handover_patroni.py; hosts may have Python 3.6.
"""

import contextlib
import http.client
import http.server
import os
import site
import socket
import socketserver
import ssl
import threading
import time
from pathlib import Path
from typing import TYPE_CHECKING, Any
from urllib.parse import parse_qsl, urlsplit

if TYPE_CHECKING:
    from collections.abc import Callable

    Json = dict[str, Any]

LIFETIME_SECONDS = 3600
# Less than the 30 s for which Patroni's client asks etcd to keep the keys.
WITHOUT_ETCD_SECONDS = 20
ROLES = ("", "primary", "master", "leader", "read-write", "standby-leader", "standby_leader", "pooled-primary")
READS = ("replica", "read-only", "sync", "synchronous", "quorum", "async", "asynchronous", "read-only-sync")
CHECKS = (*ROLES, *READS, "read-only-quorum", "health", "readiness", "pooled/read-only", "pooled/replica")


def has_ipv6() -> bool:
    """getaddrinfo offers the IPv6 wildcard also where the kernel has no IPv6."""
    try:
        socket.socket(socket.AF_INET6).close()
    except OSError:
        return False
    return True


def listen_address(rest: "Json") -> "tuple[socket.AddressFamily, tuple[str, int]]":
    """Patroni prefers IPv6 for a wildcard."""
    host, port = str(rest["listen"]).rsplit(":", 1)
    found = socket.getaddrinfo(host.strip("[]*") or None, port, type=socket.SOCK_STREAM, flags=socket.AI_PASSIVE)
    preferred = socket.AF_INET6 if has_ipv6() else socket.AF_INET
    family, _, _, _, address = max(found, key=lambda one: one[0] == preferred)
    return family, (str(address[0]), int(port))


def ask_agent(host: str, port: int, check: str) -> int:
    """An agent answers members without TLS too."""
    with contextlib.closing(http.client.HTTPConnection(host, port, timeout=5)) as connection:
        connection.request("OPTIONS", "/" + check)
        return connection.getresponse().status


class StandIn(socketserver.ThreadingMixIn, socketserver.TCPServer):
    daemon_threads = True
    request_queue_size = 128

    def __init__(self, config: "Json", host: str, data: Path, marker: Path) -> None:
        rest = config["restapi"]
        self.address_family, self.address = listen_address(rest)
        super().__init__(self.address, HealthCheck, bind_and_activate=False)
        self.name, self.data, self.marker = config["name"], data, marker
        self.tags = {f"tag_{name}": str(value).lower() for name, value in (config.get("tags") or {}).items()}
        self.statuses = {check: ask_agent(host, self.address[1], check) for check in CHECKS}
        self.was_standby = (data / "standby.signal").exists()
        self.leads_until = time.monotonic() + WITHOUT_ETCD_SECONDS
        self.deadline = time.monotonic() + LIFETIME_SECONDS
        self.tls = None
        if rest.get("certfile"):
            self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            self.tls.load_cert_chain(rest["certfile"], rest.get("keyfile"), rest.get("keyfile_password"))

    def is_unchanged(self) -> bool:
        """Whether PostgreSQL runs in the role that the answers are for."""
        try:
            postmaster = (self.data / "postmaster.pid").read_text().split("\n")[0]
            runs = self.data.samefile(f"/proc/{postmaster}/cwd")
        except OSError:
            return False
        return runs and (self.data / "standby.signal").exists() == self.was_standby

    def status(self, target: str) -> int:
        url = urlsplit(target)
        check = url.path.strip("/")
        if check in ROLES:
            passes = time.monotonic() < self.leads_until
        else:
            passes = all(self.tags.get(key) == value.lower() for key, value in parse_qsl(url.query) if "tag_" in key)
        return self.statuses.get(check, 503) if passes and self.is_unchanged() else 503

    def finish_request(self, request: "Any", client_address: "Any") -> None:  # noqa: ANN401
        with contextlib.suppress(OSError):
            request.settimeout(5)
            is_handshake = request.recv(1, socket.MSG_PEEK) == b"\x16"
            with self.tls.wrap_socket(request, server_side=True) if self.tls and is_handshake else request as client:
                HealthCheck(client, client_address, self)

    def keep_keys(self, connect: "Callable[[], Any]", member: "Json | None") -> None:
        """A leader that cannot see the DCS may have been replaced."""
        dcs, is_bound = None, False
        while True:
            with contextlib.suppress(Exception):
                dcs = dcs or connect()
                asked = time.monotonic()
                cluster = dcs.get_cluster()
                holder = cluster.leader and cluster.leader.name
                if member is not None and self.is_unchanged() and dcs.touch_member(dict(member, stand_in=True)):
                    is_paused = cluster.config and cluster.config.data.get("pause")
                    if holder == self.name:
                        is_bound = is_bound or (time.monotonic() < asked + 5 and dcs.take_leader())
                    elif not holder and is_paused and self.statuses["leader"] == 200:
                        is_bound = dcs.attempt_to_acquire_leader()
                if holder == self.name or (not holder and member is None):
                    self.leads_until = asked + WITHOUT_ETCD_SECONDS
                elif holder:
                    self.leads_until = 0
            time.sleep(1)

    def install_hook(self) -> "Path | None":
        """Loads handover_port.py into a Patroni that starts, where Python reads the user's site directory."""
        hook = Path(site.getusersitepackages(), f"matriarch-{self.marker.parent.parent.name}.pth")
        arguments = (str(self.marker), os.readlink("/proc/self/ns/net"), self.address)
        source = str(self.marker.with_name("handover_port.py"))
        code = f"exec(open({source!r}).read()); ask_before_binding{arguments!r}"
        try:
            hook.parent.mkdir(parents=True, exist_ok=True)
            hook.write_text(f"import os; os.path.exists({str(self.marker)!r}) and exec({code!r}, {{}})\n")
        except OSError:
            return None
        return hook

    def is_wanted(self) -> bool:
        time.sleep(0.01)
        return self.marker.exists() and time.monotonic() < self.deadline

    def run(self, connect: "Callable[[], Any]", member: "Json | None") -> None:
        """The port becomes free when the agent has ended."""
        while self.is_wanted():
            with contextlib.suppress(OSError):
                self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                self.socket.bind(self.address)
                self.server_activate()
                threading.Thread(target=self.serve_forever, daemon=True).start()
                threading.Thread(target=self.keep_keys, args=(connect, member), daemon=True).start()
                break
        while self.is_wanted():
            pass


class HealthCheck(http.server.BaseHTTPRequestHandler):
    server: StandIn

    def answer(self) -> None:
        # Patroni refuses to start if anything answers this for its member key.
        if not self.path.endswith("/liveness"):
            self.send_response_only(self.server.status(self.path))
            self.send_header("Content-Length", "0")
            self.end_headers()

    do_GET = do_HEAD = do_OPTIONS = answer


def start(stand_in: StandIn, connect: "Callable[[], Any]", takes_hook: bool, keeps_keys: bool) -> None:
    """Returns once the stand-in runs in a session of its own. The marker's words say what it does."""
    members = connect().get_cluster().members if keeps_keys else []
    member = next((one.data for one in members if one.name == stand_in.name), None)
    hook = stand_in.install_hook() if takes_hook else None
    stand_in.marker.write_text(("hook\n" if hook else "") + ("keys\n" if member else ""))
    if os.fork():
        return
    try:
        os.setsid()
        for descriptor in range(3):
            os.dup2(os.open(os.devnull, os.O_RDWR), descriptor)
        stand_in.run(connect, member)
    finally:
        for file in filter(None, (hook, stand_in.marker)):
            with contextlib.suppress(OSError):
                file.unlink()
        os._exit(0)
