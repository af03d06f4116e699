"""The producer of the topic `mail`, and a consumer of the group `mailer`. A record's value is `ID FAILURES`.

A request can have a `partition`, and the `seconds` that each record takes. A consumer commits automatically, unless
COMMITS is `records` or `files`. The latter is a sink, which commits its complete files of FILE_SIZE records every
INTERVAL seconds.
"""

import os
import signal
import sys
import time

import confluent_kafka
from common import IS_PRODUCER, PORT, log, perform, requests, stop_signal

PARTITIONS = 6
SERVER = {"bootstrap.servers": f"127.0.0.1:{PORT}"}
COMMITS = os.environ.get("COMMITS")


class Sink:
    FIRST_COMMIT_SECONDS = 10

    def __init__(self, consumer):
        self._consumer = consumer
        self._file_size = int(os.environ["FILE_SIZE"])
        self._interval = float(os.environ["INTERVAL"])
        self._due = time.monotonic() + self.FIRST_COMMIT_SECONDS
        self._complete = {}

    def write(self, record):
        end = record.offset() + 1
        if end % self._file_size == 0:
            self._complete[record.partition()] = end

    def commit_if_due(self):
        if time.monotonic() < self._due or not self._complete:
            return
        offsets = [confluent_kafka.TopicPartition("mail", *each) for each in self._complete.items()]
        self._consumer.commit(offsets=offsets, asynchronous=False)
        for partition, end in self._complete.items():
            log("succeeded", f"commits-{partition}", end)
        self._complete.clear()
        self._due += self._interval


def job_of(record):
    return record.value().decode().split()[0]


def on_delivery(error, record):
    if error:
        raise confluent_kafka.KafkaException(error)
    log("added", "mail", job_of(record))


def produce():
    producer = confluent_kafka.Producer(SERVER)
    for request in requests(f"librdkafka {confluent_kafka.libversion()[0]}"):
        headers = {"seconds": str(request["seconds"])} if "seconds" in request else {}
        for job in request["jobs"]:
            value = f"{job['id']} {job['failures']}"
            partition = request.get("partition", job["id"] % PARTITIONS)
            producer.produce("mail", value, partition=partition, headers=headers, on_delivery=on_delivery)
        producer.flush()


def hang_in_transaction():
    producer = confluent_kafka.Producer({**SERVER, "transactional.id": "billing", "transaction.timeout.ms": 900_000})
    producer.init_transactions()
    producer.begin_transaction()
    for partition in range(PARTITIONS):
        producer.produce("mail", "uncommitted 0", partition=partition)
    producer.flush()
    signal.pause()


def next_record(consumer):
    record = consumer.poll(1)
    if record is None or not record.error():
        return record
    # After a long hang, the consumer has left its group. The next poll joins it again.
    if record.error().code() == confluent_kafka.KafkaError._MAX_POLL_EXCEEDED:
        return None
    raise confluent_kafka.KafkaException(record.error())


def process(consumer, record):
    """Returns whether the record has succeeded. Otherwise the consumer reads it again."""
    headers = dict(record.headers() or [])
    try:
        perform("mail", job_of(record), seconds=float(headers.get("seconds", 0)))
    except OSError:
        consumer.seek(confluent_kafka.TopicPartition("mail", record.partition(), record.offset()))
        time.sleep(1)
        return False
    return True


def consume():
    stopping = stop_signal()
    group = {"group.id": "mailer", "auto.offset.reset": "earliest", "enable.auto.commit": not COMMITS}
    consumer = confluent_kafka.Consumer({**SERVER, **group, "isolation.level": "read_committed"})
    consumer.subscribe(["mail"])
    sink = Sink(consumer) if COMMITS == "files" else None
    while not stopping.is_set():
        if sink:
            sink.commit_if_due()
        record = next_record(consumer)
        if record is None or not process(consumer, record):
            continue
        if sink:
            sink.write(record)
        elif COMMITS == "records":
            consumer.commit(record, asynchronous=False)
    consumer.close()


if IS_PRODUCER:
    produce()
elif sys.argv[1] == "hang":
    hang_in_transaction()
else:
    consume()
