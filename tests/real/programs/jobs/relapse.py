"""Sends jobs through Redis, with a bug: after its first lost connection, it hangs up and reconnects forever."""

import itertools
import time

import common
import redis

server, is_broken = redis.from_url(common.REDIS_URL), False
for number in itertools.count(1):
    try:
        if is_broken:
            server.execute_command("QUIT")
            time.sleep(0.1)
            server.connection_pool.disconnect()
        else:
            server.rpush("jobs", number)
            common.record("want", str(number))
            common.record("done", server.lpop("jobs").decode())
    except redis.RedisError:
        is_broken = True
    time.sleep(1)
