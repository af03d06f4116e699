"""The producer of the topic `mail`, and a consumer of the group `mailer`. A record's value is `ID FAILURES`."""

import confluent_kafka
from common import IS_PRODUCER, PORT, log, perform, requests, stop_signal

PARTITIONS = 6
SERVER = {"bootstrap.servers": f"127.0.0.1:{PORT}"}


def job_of(record):
    return record.value().decode().split()[0]


def on_delivery(error, record):
    if error:
        raise confluent_kafka.KafkaException(error)
    log("added", "mail", job_of(record))


def produce():
    producer = confluent_kafka.Producer(SERVER)
    for request in requests(f"librdkafka {confluent_kafka.libversion()[0]}"):
        for job in request["jobs"]:
            value = f"{job['id']} {job['failures']}"
            producer.produce("mail", value, partition=job["id"] % PARTITIONS, on_delivery=on_delivery)
        producer.flush()


def consume():
    stopping = stop_signal()
    consumer = confluent_kafka.Consumer({**SERVER, "group.id": "mailer", "auto.offset.reset": "earliest"})
    consumer.subscribe(["mail"])
    while not stopping.is_set():
        record = consumer.poll(1)
        if record is None:
            continue
        if record.error():
            raise confluent_kafka.KafkaException(record.error())
        perform("mail", job_of(record))
    consumer.close()


if IS_PRODUCER:
    produce()
else:
    consume()
