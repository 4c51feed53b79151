"""A worker for the existing queue "orders". It leaves reconnects and new subscriptions to connect_robust().

aio-pika 9.6.2 ignores basic.cancel, so the worker stays idle after the node of a classic queue has restarted.
After https://github.com/mosquito/aio-pika/issues/334
"""

import asyncio
import os

import aio_pika


async def work(message):
    async with message.process(requeue=True):
        await asyncio.sleep(0.02)
        print("processed", message.message_id, flush=True)


async def subscribe():
    connection = await aio_pika.connect_robust(os.environ["AMQP_URL"] + "?heartbeat=5", timeout=5)
    async with connection:
        channel = await connection.channel()
        await channel.set_qos(prefetch_count=10)
        queue = await channel.declare_queue("orders", passive=True)
        await queue.consume(work)
        await asyncio.Future()


async def main():
    while True:  # aio-pika repeats neither its first connection nor its first subscription
        try:
            await subscribe()
        except aio_pika.exceptions.CONNECTION_EXCEPTIONS as error:
            print(repr(error), flush=True)
            await asyncio.sleep(1)


asyncio.run(main())
