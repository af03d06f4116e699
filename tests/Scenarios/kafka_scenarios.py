"""Scenarios with Kafka. The group `mailer` reads the topic `mail`, which has six partitions."""

import itertools
import time

from applications import JavaConsumer, KafkaStreams, Librdkafka
from claims import READER_STUCK, failing, healthy, poisoned, stopped
from run import require


def _begin(run, app, per_second, **settings):
    """Starts steady traffic and one consumer. Kafka Streams fails unless its topic exists, so the producer is first."""
    app.feed(per_second)
    run.wait_until(lambda: app.log().due, "the topic")
    consumer = app.worker(**settings)
    run.attach(app)
    return consumer


def _require_pause(app, partition, shortest, longest):
    """The longest pause between a sink's commits of that partition is within that range of seconds."""
    pauses = [end - start for start, end in itertools.pairwise(app.commits(partition))]
    pause = max(pauses, default=0)
    require(shortest < pause < longest, f"the longest pause of partition {partition} is {pause:.0f} s")


# Healthy applications


def java_backlog(run):
    """A Java consumer with the default fetch sizes drains a burst of 48,000 records at 100 a second."""
    app = JavaConsumer(run)
    _begin(run, app, 2, rate=100)
    run.wait(75)
    app.add(48_000)
    run.wait(550)
    return healthy(app)


def java_backlog_two_members(run):
    """Two Java consumers with group.protocol=consumer drain a burst of 48,000 records at 60 a second each."""
    app = JavaConsumer(run)
    _begin(run, app, 2, rate=60, protocol="consumer")
    app.worker(rate=60, protocol="consumer")
    run.wait(100)
    app.add(48_000)
    run.wait(470)
    return healthy(app)


def java_deployments(run):
    """Two Java consumers are replaced in two rolling deployments, and one crashes and is restarted."""
    app = JavaConsumer(run)
    consumers = [_begin(run, app, 20, rate=50), app.worker(rate=50)]
    for _ in range(2):
        run.wait(80)
        for _ in range(2):
            run.stop(consumers.pop(0))
            run.wait(10)
            consumers.append(app.worker(rate=50))
            run.wait(25)
    run.wait(40)
    run.kill(consumers[0])
    run.wait(10)
    app.worker(rate=50)
    run.wait(150)
    return healthy(app, pause=75)


def streams_repartition(run):
    """A Kafka Streams application counts records through a repartition topic, which it purges as it commits."""
    app = KafkaStreams(run)
    _begin(run, app, 20)
    run.wait(480)
    return healthy(app)


def streams_protocol_scaling(run):
    """A Kafka Streams application with group.protocol=streams gains a second instance, and then loses the first."""
    app = KafkaStreams(run)
    first = _begin(run, app, 20, protocol="streams")
    run.wait(150)
    app.worker(protocol="streams")
    run.wait(150)
    run.stop(first)
    run.wait(180)
    return healthy(app, pause=75)


def librdkafka_backlog(run):
    """A librdkafka consumer drains a burst of 36,000 records at 100 a second."""
    app = Librdkafka(run)
    _begin(run, app, 2, rate=100)
    run.wait(75)
    app.add(36_000)
    run.wait(430)
    return healthy(app)


def librdkafka_sink_by_size(run):
    """Each minute, a sink commits its complete files of 60 records. Its partitions get 5, 1 and 0.25 a second."""
    app = Librdkafka(run)
    for partition, per_second in enumerate([5, 1, 0.25]):
        # With this start, the quiet partition completes each file about halfway between two commits.
        app.add(66, partition=partition)
        app.feed(per_second, partition=partition)
    run.wait_until(lambda: app.log().due, "the topic")
    app.worker(rate=100, commits="files", file_size=60, interval=60)
    run.attach(app)
    run.wait(540)
    _require_pause(app, 2, 210, 270)
    return healthy(app)


def librdkafka_sink_by_time(run):
    """A sink commits all partitions every 7 minutes."""
    app = Librdkafka(run)
    app.add(12)
    _begin(run, app, 2, rate=100, commits="files", file_size=1, interval=420)
    run.wait(880)
    _require_pause(app, 0, 390, 450)
    needs = {"rule": "reader_stuck", "object": app.row("mail"), "forMs": 900_000}
    return {**healthy(app), "needs": needs}


def librdkafka_deployments(run):
    """The only librdkafka consumer is replaced three times, with gaps of 70 to 90 seconds."""
    app = Librdkafka(run)
    consumer = _begin(run, app, 2, rate=100)
    run.wait(45)
    for gap in (70, 78, 86):
        run.stop(consumer)
        run.wait(gap)
        consumer = app.worker(rate=100)
        run.wait(60)
    return healthy(app, pause=120)


def librdkafka_slow_records(run):
    """A librdkafka consumer needs 10 to 120 seconds for each of its rare records, and commits after each."""
    app = Librdkafka(run)
    app.add(6)
    run.wait_until(lambda: app.log().due, "the topic")
    app.worker(commits="records")
    run.attach(app)
    run.wait(30)
    for seconds in (10, 60, 18, 110, 45, 120):
        app.add(1, seconds=seconds)
        run.wait(seconds + 25)
    return healthy(app, pause=150)


# Outages


def java_poison(run):
    """A Java consumer keeps seeking back to a record that fails, while its other partitions keep up."""
    app = JavaConsumer(run)
    _begin(run, app, 12, rate=100, on_failure="seek")
    run.wait(60)
    app.add(1, flaky=1)
    run.wait(405)
    return poisoned(app, within=360)


def java_poison_in_backlog(run):
    """A Java consumer pauses a partition at a record that fails, and drains a backlog in its other partitions."""
    app = JavaConsumer(run)
    _begin(run, app, 6, rate=100, on_failure="pause")
    run.wait(60)
    app.add(1, flaky=1)
    app.add(15_000)
    run.wait(300)
    # Until the backlog ends, the stuck partition looks like one that waits for its turn. The delay counts from then.
    log = app.log()
    busy = [start for start, _, succeeded, _ in log.work() if succeeded > 250]
    backlog_end = busy[-1] + 5
    run.wait(backlog_end + 395 - time.time())
    return poisoned(app, within=360 + round(backlog_end - log.failures[0]))


def java_hang_in_backlog(run):
    """A Java consumer hangs for 400 seconds in the middle of a backlog, and leaves its group after five minutes."""
    app = JavaConsumer(run)
    _begin(run, app, 2, rate=100)
    run.wait(60)
    app.add(18_000)
    run.wait(50)
    app.begin("hung")
    run.wait(400)
    app.end("hung")
    run.wait(180)
    return stopped(app, READER_STUCK, within=360)


def librdkafka_killed(run):
    """The only librdkafka consumer is killed, and is restarted 400 seconds later."""
    app = Librdkafka(run)
    consumer = _begin(run, app, 10, rate=100)
    run.wait(60)
    run.kill(consumer)
    run.wait(400)
    app.worker(rate=100)
    run.wait(120)
    return stopped(app, READER_STUCK, within=360)


def librdkafka_hangs_again(run):
    """A librdkafka consumer hangs for 400 seconds, works for 30 seconds, and then hangs for good."""
    app = Librdkafka(run)
    _begin(run, app, 2, rate=100)
    run.wait(45)
    app.begin("hung")
    run.wait(400)
    app.end("hung")
    # The consumer first joins its group again.
    before = len(app.log().successes)
    run.wait_until(lambda: len(app.log().successes) > before + 10, "the repair", 60)
    run.wait(30)
    app.begin("hung")
    run.wait(400)
    return stopped(app, READER_STUCK, within=360, times=2)


def librdkafka_never_commits(run):
    """A new librdkafka consumer with manual commits fails on the first record of each partition, and never commits."""
    app = Librdkafka(run)
    app.begin("broken")
    app.feed(2)
    run.wait_until(lambda: app.log().due, "the topic")
    app.worker(commits="records")
    run.attach(app, after="failures")
    run.wait(405)
    return failing(app, run.start, READER_STUCK, within=360, share=1)


def librdkafka_open_transaction(run):
    """A producer hangs in a transaction, which blocks a healthy consumer with isolation.level=read_committed."""
    app = Librdkafka(run)
    _begin(run, app, 2, rate=100)
    run.wait(45)
    app.hang_in_transaction()
    run.wait(420)
    return stopped(app, READER_STUCK, within=360)


def streams_protocol_killed(run):
    """The only instance of a Kafka Streams application with group.protocol=streams is killed."""
    app = KafkaStreams(run)
    instance = _begin(run, app, 10, protocol="streams")
    run.wait(100)
    run.kill(instance)
    run.wait(400)
    return stopped(app, READER_STUCK, within=360)
