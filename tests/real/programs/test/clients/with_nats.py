"""A sender and a worker for NATS JetStream in one process. The argument names a mistake, or a part that runs alone.

good           retries each publish, acknowledges after the work, reconnects for ever, and creates a missing stream again
no-retry       reports a job as sent although its publish has failed
early-ack      acknowledges a job before its work
no-reconnect   gives up its first connection, and then waits for nothing
worker         only consumes
guest          only consumes, from a stream that must exist
"""
import asyncio
import os
import sys
import uuid

import nats
from nats.js.api import ConsumerConfig
from nats.js.errors import NoStreamResponseError

mode = sys.argv[1]


def note(word, job):
    with open(os.environ["CRASHQ_LEDGER"], "a") as ledger:
        ledger.write(f"{word} {job}\n")


async def declare(stream):
    await stream.add_stream(name="jobs", subjects=["jobs"], num_replicas=len(os.environ["NATS_URLS"].split(",")))
    await stream.add_consumer("jobs", ConsumerConfig(durable_name="workers", ack_wait=5))


async def send(stream):
    is_missing = False
    while True:
        job = uuid.uuid4().hex[:8]
        while True:
            try:
                if is_missing:
                    await declare(stream)
                    is_missing = False
                await stream.publish("jobs", job.encode(), timeout=2, headers={"Nats-Msg-Id": job})
                break
            except (nats.errors.Error, asyncio.TimeoutError) as error:
                print("publish failed:", type(error).__name__)
                is_missing |= isinstance(error, NoStreamResponseError)
                if mode == "no-retry":
                    break
                await asyncio.sleep(1)
        note("want", job)
        await asyncio.sleep(0.5)


async def work(subscription):
    while True:
        try:
            for message in await subscription.fetch(1, timeout=2):
                if mode == "early-ack":
                    await message.ack_sync()
                await asyncio.sleep(0.1)
                note("done", message.data.decode())
                if mode != "early-ack":
                    await message.ack()
        except asyncio.TimeoutError:
            pass
        except nats.errors.Error as error:
            print("fetch failed:", type(error).__name__)
            await asyncio.sleep(1)


async def complain(error):
    print("connection:", type(error).__name__)


async def main():
    connection = await nats.connect(os.environ["NATS_URL"], allow_reconnect=mode != "no-reconnect", max_reconnect_attempts=-1,
                                    ping_interval=5, error_cb=complain)
    stream = connection.jetstream()
    if mode != "guest":
        await declare(stream)
    subscription = await stream.pull_subscribe("jobs", "workers", config=ConsumerConfig(ack_wait=5))
    await asyncio.gather(work(subscription), *([] if mode in ("worker", "guest") else [send(stream)]))


asyncio.run(main())
