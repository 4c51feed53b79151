"""Fetches orders with a durable consumer, and acknowledges each one after its work."""
import asyncio

import nats


async def main():
    connection = await nats.connect(max_reconnect_attempts=-1)
    jetstream = connection.jetstream()
    await jetstream.add_stream(name="ORDERS", subjects=["orders"])
    subscription = await jetstream.pull_subscribe("orders", "workers")
    while True:
        try:
            for message in await subscription.fetch(1, timeout=2):
                print("got", message.data.decode())
                await message.ack()
        except asyncio.TimeoutError:
            pass
        except nats.errors.Error as error:
            print("cannot fetch:", error)
            await asyncio.sleep(1)


asyncio.run(main())
