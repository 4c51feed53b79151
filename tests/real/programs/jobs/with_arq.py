"""Runs arq with its default settings. Usage: with_arq.py work|send"""

import asyncio
import sys

import arq
import common
from arq.connections import RedisSettings

settings = RedisSettings.from_dsn(common.REDIS_URL)


async def job(_context: dict[str, object], name: str) -> None:
    await asyncio.sleep(common.WORK_SECONDS)
    common.record("done", name)


loop = asyncio.new_event_loop()
asyncio.set_event_loop(loop)
if sys.argv[1] == "send":
    pool = loop.run_until_complete(arq.create_pool(settings))
    common.send(lambda name: loop.run_until_complete(pool.enqueue_job("job", name)))
arq.Worker([job], redis_settings=settings).run()
