"""Reads all orders with an ordered consumer."""
import asyncio

import nats


async def show(message):
    print("got", message.data.decode())


async def main():
    connection = await nats.connect(max_reconnect_attempts=-1)
    jetstream = connection.jetstream()
    await jetstream.add_stream(name="ORDERS", subjects=["orders"])
    await jetstream.subscribe("orders", cb=show, ordered_consumer=True)
    await asyncio.Event().wait()


asyncio.run(main())
