"""Sends jobs over STOMP, and works on them. With the argument 'bug', it does not subscribe again after a reconnect."""
import os
import sys
import time

import stomp

ledger = open(os.environ["CRASHQ_LEDGER"], "a", buffering=1)
hosts = [(host, int(port)) for host, port in (address.split(":") for address in os.environ["STOMP_HOSTS"].split(","))]


class Worker(stomp.ConnectionListener):
    def __init__(self):
        self.connection = stomp.Connection12(hosts, heartbeats=(5000, 5000), timeout=20, reconnect_attempts_max=1)
        self.connection.set_listener("", self)

    def on_receipt(self, frame):
        print("want", frame.headers["receipt-id"], file=ledger)

    def on_message(self, frame):
        print("done", frame.body, file=ledger)
        self.connection.ack(frame.headers["ack"])


worker, subscribed = Worker(), False
while True:
    try:
        if not worker.connection.is_connected():
            worker = Worker()
            worker.connection.connect("user", "secret", wait=True)
            if not (subscribed and "bug" in sys.argv):
                worker.connection.subscribe("/queue/jobs", "jobs", ack="client-individual")
            subscribed = True
        job = str(time.time())
        worker.connection.send("/queue/jobs", job, persistent="true", receipt=job)
    except (stomp.exception.StompException, OSError) as error:
        print(repr(error), file=sys.stderr)
    time.sleep(1)
