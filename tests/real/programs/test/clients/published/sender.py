"""Publishes two orders per second to JetStream, and repeats each publish until the server has stored it."""
import asyncio
import itertools

import nats


async def main():
    connection = await nats.connect(max_reconnect_attempts=-1)
    jetstream = connection.jetstream()
    await jetstream.add_stream(name="ORDERS", subjects=["orders"])
    for order in map(str, itertools.count(1)):
        while True:
            try:
                await jetstream.publish("orders", order.encode(), timeout=2, headers={"Nats-Msg-Id": order})
                break
            except nats.errors.Error as error:
                print("cannot publish:", error)
                await asyncio.sleep(1)
        print("sent", order)
        await asyncio.sleep(0.5)


asyncio.run(main())
