"""Programs with one mistake or none, for tests/real/programs/clients/findings. Usage: with_mistakes.py PROGRAM [ARGUMENT]"""
import itertools
import os
import sys
import threading
import time

URLS = itertools.cycle(os.environ["AMQP_URLS"].split(","))
QUORUM = {"x-queue-type": "quorum"}


def connect():
    import pika
    parameters = pika.URLParameters(next(URLS))
    parameters.heartbeat = 5
    return pika.BlockingConnection(parameters)


def forever(session):
    import pika
    while True:
        try:
            session(connect().channel())
        except pika.exceptions.AMQPError:
            time.sleep(1)


def threads():
    """Four threads wait for each confirm and repeat after errors, but share one channel."""
    import pika
    channels, opening = [], threading.Lock()

    def channel():
        with opening:
            if not channels or not channels[-1].is_open:
                channels.append(connect().channel())
                channels[-1].confirm_delivery()
                channels[-1].queue_declare("invoices", durable=True, arguments=QUORUM)
            return channels[-1]

    def send(thread):
        for n in range(25):
            while True:
                try:
                    channel().basic_publish("", "invoices", f"{thread}-{n}", pika.BasicProperties(delivery_mode=2))
                    break
                except pika.exceptions.AMQPError:
                    time.sleep(1)
            time.sleep(0.3 + thread / 27)

    for thread in range(4):
        threading.Thread(target=send, args=[thread]).start()


def listener():
    """Correct: it hears broadcasts on an exclusive queue."""
    def session(channel):
        queue = channel.queue_declare("", exclusive=True).method.queue
        channel.queue_bind(queue, "news")
        for method, _, _ in channel.consume(queue):
            channel.basic_ack(method.delivery_tag)
    forever(session)


def poison():
    """It takes each redelivery for poison."""
    def session(channel):
        for method, _, _ in channel.consume("jobs"):
            if method.redelivered:
                channel.basic_nack(method.delivery_tag, requeue=False)
            else:
                time.sleep(0.3)
                channel.basic_ack(method.delivery_tag)
    forever(session)


def stage():
    """It requeues its input while its output is refused, which uses up the deliveries of the input."""
    import pika

    def session(channel):
        channel.confirm_delivery()
        channel.basic_qos(prefetch_count=1)
        for method, _, body in channel.consume("jobs"):
            try:
                channel.basic_publish("", "results", body, pika.BasicProperties(delivery_mode=2))
                channel.basic_ack(method.delivery_tag)
            except pika.exceptions.NackError:
                time.sleep(0.5)
                channel.basic_nack(method.delivery_tag)
    forever(session)


def pipeline(*habits):
    """A sender, a relay and a worker. Only the sender chooses `mandatory`, which is correct. With `eager`, the relay
    acknowledges without the confirm of its result. With `transient`, the sender's messages are not persistent.
    With `volatile`, those of the relay are not, and the worker is slow."""
    import pika
    global URLS
    URLS = itertools.repeat(os.environ["AMQP_URL"])
    ids = (f"{os.getpid()}-{n}" for n in itertools.count())

    def declared(channel):
        for queue in "orders", "invoices":
            channel.queue_declare(queue, durable=True)
        return channel

    def send(channel):
        declared(channel).confirm_delivery()
        for id in ids:
            properties = pika.BasicProperties(delivery_mode=1 if "transient" in habits else 2, message_id=id)
            channel.basic_publish("", "orders", id, properties, mandatory=True)
            sys.stdout.write(f"sent {id}\n")
            time.sleep(2)

    def relay(channel):
        if "eager" not in habits:
            channel.confirm_delivery()
        for method, properties, body in declared(channel).consume("orders"):
            time.sleep(1)
            channel.basic_publish("", "invoices", body, pika.BasicProperties(
                delivery_mode=1 if "volatile" in habits else 2, message_id=properties.message_id))
            channel.basic_ack(method.delivery_tag)

    def work(channel):
        for method, properties, _ in declared(channel).consume("invoices"):
            time.sleep(0.8 if "volatile" in habits else 0)
            sys.stdout.write(f"got {properties.message_id}\n")
            channel.basic_ack(method.delivery_tag)

    for role in send, relay, work:
        threading.Thread(target=forever, args=[role]).start()


def kombu_app(role):
    """The sender retries, but has no confirms."""
    from kombu import Connection, Queue
    from kombu.mixins import ConsumerMixin
    queue = Queue("jobs")

    class Worker(ConsumerMixin):
        connection = Connection(next(URLS))

        def get_consumers(self, consumer, _):
            return [consumer(queues=[queue], callbacks=[lambda _, message: message.ack()])]

    if role == "work":
        Worker().run()
    with Connection(next(URLS)) as connection:
        producer = connection.Producer()
        for n in range(10):
            producer.publish({"n": n}, routing_key="jobs", declare=[queue], retry=True)
            time.sleep(1)


globals()[sys.argv[1]](*sys.argv[2:])
