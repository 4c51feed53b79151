"""Publishes 40 orders to JetStream, skips each one that fails, and ends with status 0."""
import asyncio

import nats


async def main():
    jetstream = (await nats.connect(max_reconnect_attempts=-1)).jetstream()
    await jetstream.add_stream(name="ORDERS", subjects=["orders"])
    for order in map(str, range(40)):
        print("sent", order)
        try:
            await jetstream.publish("orders", order.encode(), timeout=1)
        except (nats.errors.Error, asyncio.TimeoutError):
            pass
        await asyncio.sleep(0.3)


asyncio.run(main())
