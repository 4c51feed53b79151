"""Shows without crashq that Celery can lose a job if its worker is killed as Redis hands the job over.

Usage: celery_kill.py VALKEY_SERVER TRIES. Exits with 1 if a job was lost. It uses only loopback and a temporary directory.
"""

import os
import signal
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import celery
import redis

WORKER = [sys.executable, str(Path(__file__).with_name("with_celery.py")), "work"]


def job_is_lost(url: str, ledger: Path) -> bool:
    """A job is lost if it is not done, and neither the queue nor Celery's hash `unacked` has it."""
    store, app = redis.from_url(url), celery.Celery(broker=url)
    store.delete("celery", "unacked", "unacked_index")
    ledger.write_text("")
    environment = {**os.environ, "REDIS_URL": url, "CRASHQ_LEDGER": str(ledger)}
    with subprocess.Popen(WORKER, env=environment, start_new_session=True, stderr=subprocess.DEVNULL) as worker:
        try:
            app.send_task("job", ["warm-up"])
            while "warm-up" not in ledger.read_text() and worker.poll() is None:
                time.sleep(0.05)
            time.sleep(0.5)
            app.send_task("job", ["target"])  # returns when the server has responded
        finally:
            os.killpg(worker.pid, signal.SIGKILL)
    time.sleep(0.2)
    return "target" not in ledger.read_text() and store.llen("celery") + store.hlen("unacked") == 0


def main(server_path: str, tries: str) -> bool:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = listener.getsockname()[1]
    with tempfile.TemporaryDirectory() as folder:
        server = subprocess.Popen([server_path, "--bind", "127.0.0.1", "--port", str(port), "--dir", folder], stdout=subprocess.DEVNULL)
        try:
            time.sleep(1)
            lost = sum(job_is_lost(f"redis://127.0.0.1:{port}", Path(folder, "ledger")) for _ in range(int(tries)))
        finally:
            server.kill()
            server.wait()
    print(f"{lost} of {tries} jobs were lost")
    return lost > 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
