"""A Celery application with the default broker. As a program, it calls its tasks."""
from celery import Celery

app = Celery('celery_tasks', backend='rpc://')
app.conf.task_acks_late = True


@app.task
def add(a, b):
    return a + b


@app.task(bind=True)
def fail_twice(self):
    if self.request.retries < 2:
        raise self.retry(countdown=0.1)
    return self.request.retries


if __name__ == '__main__':
    for _ in range(10):  # these fill the prefetch, so the worker must raise it
        add.apply_async((0, 0), countdown=1000)
    print('sum', sum(result.get(timeout=120) for result in [add.delay(i, i) for i in range(20)]))
    print('retries', fail_twice.delay().get(timeout=120))
    print('ping', app.control.ping(timeout=120, limit=1))
    app.control.shutdown()
