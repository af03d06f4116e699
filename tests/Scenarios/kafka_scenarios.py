"""Scenarios with Kafka. The group `mailer` reads the topic `mail`, which has six partitions."""

from applications import JavaConsumer, KafkaStreams, Librdkafka
from claims import READER_STUCK, healthy, poisoned, stopped


def _begin(run, app, per_second, **settings):
    """Starts steady traffic and one consumer. Kafka Streams fails unless its topic exists, so the producer is first."""
    app.feed(per_second)
    run.wait_until(lambda: app.log().due, "the topic")
    consumer = app.worker(**settings)
    run.attach(app)
    return consumer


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


# Outages


def java_poison(run):
    """A Java consumer keeps seeking back to a record that fails, while its other partitions keep up."""
    app = JavaConsumer(run)
    _begin(run, app, 12, rate=100, on_failure="seek")
    run.wait(150)
    app.add(1, flaky=1)
    run.wait(270)
    return poisoned(app, within=150)


def java_poison_in_backlog(run):
    """A Java consumer pauses a partition at a record that fails, and drains a backlog in its other partitions."""
    app = JavaConsumer(run)
    _begin(run, app, 6, rate=100, on_failure="pause")
    run.wait(150)
    app.add(1, flaky=1)
    app.add(15_000)
    run.wait(390)
    # Until the backlog ends, the stuck partition looks like one that waits for its turn. The delay counts from then.
    log = app.log()
    busy = [start for start, _, succeeded, _ in log.work() if succeeded > 250]
    return poisoned(app, within=150 + round(busy[-1] + 5 - log.failures[0]))


def java_hang_in_backlog(run):
    """A Java consumer hangs for four minutes in the middle of a backlog, and remains a member of its group."""
    app = JavaConsumer(run)
    _begin(run, app, 2, rate=100)
    run.wait(100)
    app.add(18_000)
    run.wait(50)
    app.begin("hung")
    run.wait(240)
    app.end("hung")
    run.wait(180)
    return stopped(app, READER_STUCK, within=150)


def librdkafka_killed(run):
    """The only librdkafka consumer is killed, and is restarted four minutes later."""
    app = Librdkafka(run)
    consumer = _begin(run, app, 10, rate=100)
    run.wait(150)
    run.kill(consumer)
    run.wait(240)
    app.worker(rate=100)
    run.wait(120)
    return stopped(app, READER_STUCK, within=150)


def streams_protocol_killed(run):
    """The only instance of a Kafka Streams application with group.protocol=streams is killed."""
    app = KafkaStreams(run)
    instance = _begin(run, app, 10, protocol="streams")
    run.wait(200)
    run.kill(instance)
    run.wait(270)
    return stopped(app, READER_STUCK, within=150)
