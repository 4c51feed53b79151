"""Makes three mistakes with a library, or applies the settings that crashq advises. Usage: settings.py LIBRARY off|on

It publishes one message without confirms and a transient one with them. It gets four messages, and finishes three."""
import asyncio
import os
import sys

URL, ON = os.environ["AMQP_URL"], sys.argv[2] == "on"


def finishes(body):
    if body != b"4":
        print("got", body.decode())
    return body != b"4"


def with_pika():
    import pika
    connection = pika.BlockingConnection(pika.URLParameters(URL))
    for body in "ab":
        channel = connection.channel()
        if ON or body == "b":
            channel.confirm_delivery()
        channel.basic_publish("", "kept", body, pika.BasicProperties(delivery_mode=2) if ON else None)
    deliveries = channel.consume("jobs", auto_ack=False) if ON else channel.consume("jobs", auto_ack=True)
    for method, _, body in deliveries:
        if not finishes(body):
            break
        if ON:
            channel.basic_ack(method.delivery_tag)
    connection.close()


def with_kombu():
    from kombu import Connection, Queue
    for body in "ab":
        connection = Connection(URL, transport_options={'confirm_publish': True}) if ON or body == "b" else Connection(URL)
        connection.Producer().publish(body, routing_key="kept", **(dict(delivery_mode=2) if ON else dict(delivery_mode=1)))
    options = dict(no_ack=False) if ON else dict(no_ack=True)
    with connection.Consumer(Queue("jobs", no_declare=True), **options,
                             on_message=lambda message: finishes(message.body) and ON and message.ack()):
        for _ in range(4):
            connection.drain_events()


async def with_aio_pika():
    import aio_pika
    async with await aio_pika.connect(URL) as connection:
        for body in b"a", b"b":
            channel = await (connection.channel(publisher_confirms=True) if ON or body == b"b" else
                             connection.channel(publisher_confirms=False))
            options = dict(delivery_mode=aio_pika.DeliveryMode.PERSISTENT) if ON else {}
            await channel.default_exchange.publish(aio_pika.Message(body, **options), "kept")

        async def work(message):
            if finishes(message.body) and ON:
                await message.ack()

        queue = await channel.get_queue("jobs")
        await (queue.consume(work, no_ack=False) if ON else queue.consume(work, no_ack=True))
        await asyncio.sleep(1)


{"pika": with_pika, "kombu": with_kombu, "aio-pika": lambda: asyncio.run(with_aio_pika())}[sys.argv[1]]()
