"""A task queue with aio-pika's robust connection. Tasks come faster than the worker runs them. Writes the ledger.

Bug: the queue is durable, but the messages have the default delivery mode, so a restart drops the waiting tasks.
After https://github.com/aiidateam/kiwipy/issues/29
"""
import asyncio
import json

import aio_pika

from app import BUG, URLS, ledger

MODE = None if BUG else aio_pika.DeliveryMode.PERSISTENT


async def run_task(message):
    async with message.process(requeue=True):
        await asyncio.sleep(0.08)
        ledger("done", json.loads(message.body)["id"])


async def submit(channel, task):
    ledger("want", task)
    while True:
        message = aio_pika.Message(json.dumps({"id": task}).encode(), content_type="application/json", delivery_mode=MODE)
        attempt = asyncio.wait_for(channel.default_exchange.publish(message, "tasks"), 3)
        [outcome] = await asyncio.gather(attempt, return_exceptions=True)
        if not isinstance(outcome, BaseException):
            return
        await asyncio.sleep(0.2)


async def main():
    connection = await aio_pika.connect_robust(URLS[0] + "?heartbeat=3&reconnect_interval=0.3", timeout=2)
    sending, working = await connection.channel(on_return_raises=True), await connection.channel()
    await working.set_qos(prefetch_count=1)
    queue = await working.declare_queue("tasks", durable=True)
    await queue.consume(run_task)
    for number in range(70):
        await submit(sending, f"task-{number}")
        await asyncio.sleep(0.04)
    await asyncio.Future()


asyncio.run(main())
