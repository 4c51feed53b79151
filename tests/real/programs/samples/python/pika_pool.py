"""A pool with one pika process for each of two queues. Each prefers another node, and ends when its connection fails.

Bug: the pool does not replace a process that has ended. The other process and the pool go on.
After https://github.com/internetarchive/iari/issues/160
"""
import multiprocessing
import time

import pika

from app import BUG, log, pika_nodes


def work(queue, node):
    channel = pika.BlockingConnection(pika_nodes(node)).channel()
    channel.basic_qos(prefetch_count=10)
    for method, properties, _ in channel.consume(queue):
        log("done", properties.message_id)
        channel.basic_ack(method.delivery_tag)


def start(queue, node):
    process = multiprocessing.get_context("fork").Process(target=work, args=(queue, node), daemon=True)
    process.start()
    return process


pool = {task: start(*task) for task in [("orders", 0), ("invoices", 1)]}
while True:
    time.sleep(0.3)
    for task, process in pool.items():
        if not process.is_alive() and not BUG:
            pool[task] = start(*task)
