"""Celery on Redis with late acknowledgements. As a script, it sends a task each second."""
import time
import uuid

from celery import Celery

app = Celery("mails", broker="redis://localhost")
app.conf.update(task_acks_late=True, broker_transport_options={"visibility_timeout": 60})


@app.task(name="mail")
def mail(job):
    time.sleep(0.2)
    print(f"got {job}")


while __name__ == "__main__":
    job = uuid.uuid4().hex[:8]
    try:
        mail.delay(job)
        print("sent", job)
    except Exception as error:
        print(type(error).__name__)
    time.sleep(1)
