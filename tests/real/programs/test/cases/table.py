"""A table of jobs in PostgreSQL. 'poll' empties it every 30 s. 'deaf' also listens, but only on its first connection."""
import itertools
import os
import sys
import time
import uuid

import psycopg


def work(database, listens):
    database.execute("create table if not exists jobs (n serial primary key, id text)")
    if listens:
        database.execute("listen jobs")
    while True:
        with database.transaction():
            job = database.execute("delete from jobs where n = (select min(n) from jobs) returning id").fetchone()
            if job:
                time.sleep(0.2)
                print("got", job[0])
        if not job:
            list(database.notifies(timeout=30, stop_after=1))


def send(database):
    while True:
        time.sleep(1)
        job = uuid.uuid4().hex[:8]
        with database.transaction():
            database.execute("insert into jobs (id) values (%s)", [job])
            database.execute("notify jobs")
        print("sent", job)


for attempt in itertools.count():
    try:
        with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True, connect_timeout=5) as connection:
            if sys.argv[1] == "send":
                send(connection)
            work(connection, sys.argv[1] == "deaf" and attempt == 0)
    except psycopg.Error as error:
        print(type(error).__name__)
        time.sleep(1)
