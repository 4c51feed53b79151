"""A client in the scenario of real_clients: it meets simulated producers, and queues whose node dies."""
import os
import subprocess

import pika


def channel_at(node):
    return pika.BlockingConnection(pika.URLParameters(os.environ['AMQP_URLS'].split(',')[node])).channel()


def take(queue, node):
    channel = channel_at(node)
    method, properties, body = next(channel.consume(queue))
    channel.basic_ack(method.delivery_tag)
    channel.connection.close()
    print(queue, 'has', body, properties.message_id, (properties.headers or {}).get('x-first-death-exchange'))


def refused(command):
    channel = channel_at(1)
    try:
        command(channel)
    except pika.exceptions.ChannelClosedByBroker as error:
        print('refused:', error.reply_text)
    channel.connection.close()


take('graves', 1)
refused(lambda channel: channel.queue_declare('brief', durable=True, arguments={'x-message-ttl': 11}))
first = channel_at(2)
first.confirm_delivery()
first.queue_declare('brief', durable=True, arguments={'x-message-ttl': 10})
first.basic_publish('events', '', b'real', pika.BasicProperties(headers={'kind': 'mail'}), mandatory=True)
take('graves', 2)
for kind in 'classic', 'quorum':
    first.queue_declare(kind, durable=True, arguments={'x-queue-type': kind})
    first.basic_publish('', kind, b'survives', pika.BasicProperties(delivery_mode=2))
first.connection.close()
subprocess.run([os.environ['crashq'], 'fault', 'kill: n3'], check=True)
take('quorum', 0)
refused(lambda channel: channel.basic_consume('classic', print))
