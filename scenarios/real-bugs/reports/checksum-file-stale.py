#!/usr/bin/env python3
"""An existing stream disappears if the server is killed while it stores an update.

Usage: python3 checksum-file-stale.py PATH/TO/nats-server
Exits with 1 if the defect occurs, 0 if it does not, and 2 if the setup fails. It uses only loopback and a temporary directory.
"""
import json
import os
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any, List

API = "$JS.API.STREAM."
servers: List["subprocess.Popen[bytes]"] = []


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


PORT = free_port()


def start(home: Path) -> None:
    config = home / "nats.conf"
    config.write_text(f'listen: "127.0.0.1:{PORT}"\njetstream {{store_dir: "{home}", sync_interval: always}}\n')
    servers.append(subprocess.Popen([sys.argv[1], "-c", str(config)], stderr=subprocess.DEVNULL))


def kill() -> None:
    for server in servers:
        server.kill()
    while servers:
        servers.pop().wait()


def send(subject: str, body: Any) -> socket.socket:
    link, inbox, text = socket.create_connection(("127.0.0.1", PORT), 2), os.urandom(6).hex(), json.dumps(body)
    link.sendall(f'CONNECT {{"verbose":false}}\r\nSUB {inbox} 1\r\nPUB {subject} {inbox} {len(text)}\r\n{text}\r\n'.encode())
    return link


def request(subject: str, **body: Any) -> Any:
    """Retries for a minute while JetStream is unavailable, and then returns an empty response."""
    deadline = time.monotonic() + 60
    while time.monotonic() < deadline:
        try:
            with send(subject, body) as link, link.makefile() as lines:
                response = next(json.loads(next(lines)) for line in lines if line.startswith("MSG"))
            if response.get("error", {}).get("err_code") not in (10005, 10008):
                return response
        except (OSError, StopIteration):
            pass
        time.sleep(0.1)
    return {}


def defect_occurs(home: Path) -> bool:
    start(home)
    print("created:", request(API + "CREATE.S", name="S")["config"]["name"])
    print("published", request("S")["seq"])
    metadata = home / "jetstream/$G/streams/S/meta.inf"
    for limit in range(1000, 1050):  # the kill must fall between two file writes
        old_file = metadata.stat().st_ino
        with send(API + "UPDATE.S", {"name": "S", "max_msgs": limit}):
            deadline = time.monotonic() + 5
            while metadata.stat().st_ino == old_file and time.monotonic() < deadline:
                pass
            kill()
        start(home)
        response = request(API + "INFO.S")
        print("after kill -9:", response.get("error") or response["state"])
        if "error" in response:
            return True
    return False


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as directory:
        try:
            sys.exit(int(defect_occurs(Path(directory))))
        except (OSError, LookupError) as error:
            print(f"The setup failed: {error!r}\n{__doc__}")
            sys.exit(2)
        finally:
            kill()
