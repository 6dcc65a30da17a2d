"""Lets a starting Patroni take its REST port from the stand-in (handover_stand_in.py) without a pause between them.

Patroni exits if its port is taken, and gives no sign before it binds. So while the stand-in runs, a .pth file loads
this into the user's Python programs. It does nothing until one of them binds that very address.
"""

import os
import re
import socketserver
import time


def ask_before_binding(marker: str, network: str, address: "tuple[str, int]") -> None:
    bind = socketserver.TCPServer.server_bind

    def server_bind(server: socketserver.TCPServer) -> None:
        if server.server_address[:2] == address and os.path.exists(marker):
            os.remove(marker)
            for _ in range(1000):
                try:
                    return bind(server)
                except OSError:
                    time.sleep(0.005)
        return bind(server)

    if os.readlink("/proc/self/ns/net") == network:
        socketserver.TCPServer.server_bind = server_bind  # type: ignore[assignment]
        with open("/proc/self/cmdline", "rb") as command:
            is_patroni = re.search(rb"[/\0]patroni(\.py)?\0", command.read())
        if is_patroni:
            with open(marker, "r+") as words:
                words.write("" if "hook" in words.read() else "hook\n")
