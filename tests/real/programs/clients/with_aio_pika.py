"""Consumes the queue `orders` with aio-pika, and tries the next node when the connection closes."""

import asyncio
import itertools
import os

import aio_pika


async def acknowledge(message: aio_pika.abc.AbstractIncomingMessage) -> None:
    await message.ack()


async def consume(url: str) -> None:
    connection = await aio_pika.connect(f"{url}?heartbeat={os.environ['HEARTBEAT']}")
    closed = asyncio.Event()
    connection.close_callbacks.add(lambda *_: closed.set())
    channel = await connection.channel()
    await channel.set_qos(10)
    await (await channel.get_queue("orders")).consume(acknowledge)
    await closed.wait()


async def main() -> None:
    for url in itertools.cycle(os.environ["AMQP_URLS"].split(",")):
        try:
            await consume(url)
        except (aio_pika.exceptions.AMQPError, OSError):
            pass
        await asyncio.sleep(1)


asyncio.run(main())
