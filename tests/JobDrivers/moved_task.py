"""Celery and RQ for JobTruthTests.cs. Arguments: the port of Redis, and a command."""

import sys

import celery
import redis
import rq

PORT, COMMAND = sys.argv[1:3]
app = celery.Celery(broker=f"redis://127.0.0.1:{PORT}")
client = redis.Redis("127.0.0.1", int(PORT))


@app.task(name="send", bind=True)
def send(self):
    if self.request.retries == 0:
        raise self.retry(countdown=0)
    client.set("retried", self.request.delivery_info["routing_key"])


if COMMAND == "add":
    send.apply_async(queue="retired")
    with app.connection() as connection:
        app.amqp.queues["celery"](connection.default_channel).declare()
    rq.Queue("mail", connection=client).enqueue("shop.reset", "ada", description="ada.lovelace(urgent)")
    rq.Queue("mail", connection=client, serializer=rq.serializers.JSONSerializer).enqueue("shop.send", "ada")
else:
    app.worker_main(["--quiet", "worker", "--pool=solo", "--without-mingle", "--without-gossip"])
