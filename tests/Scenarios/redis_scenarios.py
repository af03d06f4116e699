"""Scenarios with Redis: streams, job libraries and Sentinel."""

import signal
import time

from applications import BullMq, Celery, RedisStream, Rq, Sidekiq, SidekiqWithImport
from claims import (
    JOBS_FAIL,
    JOBS_WAIT,
    READER_STUCK,
    WORKERS_GONE,
    failing,
    healthy,
    outage,
    outpaced,
    overdue,
    stopped,
)
from run import require
from servers import Sentinel

EXPONENTIAL_BACKOFF = {"attempts": 10, "backoff": {"type": "exponential", "delay": 60_000}}


def _begin(run, app, **settings):
    """Starts one worker, and records half a minute after its first jobs."""
    worker = app.worker(**settings)
    app.add(5)
    run.attach(app)
    run.wait(30)
    return worker


def _import_first(run, app, count, seconds):
    """Adds an import, behind which the steady jobs of the default queue wait for about 10 minutes."""
    app.feed(0.1)
    app.add(count, queue="import", seconds=seconds)
    run.wait(570)
    run.wait_until(lambda: len(app.log("import").successes) == count, "the import")
    run.wait(60)
    require(max(end - start for start, end in app.log().gaps()) > 540, "the other queue has not waited")
    require(max(end - start for start, end in app.log("import").gaps()[:-1]) < 30, "the import has paused")
    return healthy(app, pause=780)


def _fail_slowly(run, seconds, **settings):
    """Adds 20 Celery tasks, which all run at once. Each attempt fails after that many seconds."""
    app = Celery(run)
    _begin(run, app, pool="threads", concurrency=20, **settings)
    since = app.begin("broken")
    app.add(20, seconds=seconds)
    run.wait(seconds + 345)
    return failing(app, since, JOBS_FAIL, within=300)


# Healthy applications


def stream_backlog_after_xdel(run):
    """A consumer group drains 100,000 entries at 200 a second, after XDEL has removed one of the last."""
    app = RedisStream(run)
    app.worker(rate=200)
    app.add(100)
    run.attach(app)
    run.wait(30)
    app.add(100_000)
    run.wait_until(lambda: app.server.call("XLEN", "mail") == ["100100"], "the backlog")
    # An entry has three lines: its id, its field and its value.
    last_but_one = app.server.call("XREVRANGE", "mail", "+", "-", "COUNT", "2")[3]
    require(app.server.call("XDEL", "mail", last_but_one) == ["1"], "XDEL removed nothing")
    run.wait(560)
    return healthy(app, lost=1)


def stream_bursts(run):
    """Two stream consumers receive 1,500 entries every 90 seconds, and are deployed in the middle of one burst."""
    app = RedisStream(run)
    consumers = [app.worker(rate=25), app.worker(rate=25)]
    app.add(50)
    run.attach(app)
    for burst in range(5):
        run.wait(75)
        app.add(1500)
        run.wait(15)
        if burst == 2:
            for consumer in consumers:
                run.stop(consumer)
            run.wait(20)
            consumers = [app.worker(rate=25), app.worker(rate=25)]
    run.wait(60)
    return healthy(app, pause=45)


def bullmq_retries(run):
    """Of 3 BullMQ jobs a second, 8% fail once or twice, and succeed after a backoff of 60 seconds."""
    app = BullMq(run)
    app.worker()
    app.feed(3, flaky=0.08, backoff=60)
    run.attach(app)
    run.wait(540)
    return healthy(app, finish=150, retries=True)


def bullmq_retries_in_batches(run):
    """In three batches of 600 BullMQ jobs, 8% fail once or twice, and succeed after a backoff of 60 seconds."""
    app = BullMq(run)
    app.worker()
    app.add(5)
    run.attach(app)
    run.wait(30)
    for _ in range(3):
        app.add(600, flaky=0.08, backoff=60)
        run.wait(190)
    return healthy(app, retries=True)


def bullmq_late_retries(run):
    """Of 3 BullMQ jobs a second, 8% wait 15 minutes for a retry. The others succeed, and removeOnComplete deletes them."""
    app = BullMq(run)
    app.worker()
    app.feed(3, flaky=0.08, backoff=900, options={"removeOnComplete": True})
    run.attach(app)
    run.wait(480)
    log = app.log()
    require(len(log.failures) < 0.12 * len(log.due), f"{len(log.failures)} of {len(log.due)} jobs have failed")
    return healthy(app, lost=len(log.failures), retries=True)


def bullmq_unnamed_worker(run):
    """A BullMQ worker whose Redis user may not name its connections works off 300 jobs of one second each."""
    app = BullMq(run)
    app.server.call("ACL", "SETUSER", "worker", "on", ">worker", "~*", "&*", "+@all", "-client|setname")
    _begin(run, app, rate=1, redis_user="worker")
    app.add(300)
    run.wait(360)
    connections = [line for line in app.server.call("CLIENT", "LIST") if " user=worker " in line]
    require(connections and all(" name= " in line for line in connections), "the worker has no unnamed connections")
    return healthy(app)


def bullmq_long_jobs(run):
    """One BullMQ worker has four jobs of 4 minutes that report progress. The recording ends during the last one."""
    app = BullMq(run)
    _begin(run, app)
    app.add(4, seconds=240)
    run.wait(765)
    return healthy(app, pause=270, lost=1)


def bullmq_rate_limit(run):
    """BullMQ imports 1,000 jobs at a limit of 2 a second, beside a job scheduler and jobs that are delayed by a day."""
    app = BullMq(run)
    app.worker()
    app.worker(queue="import", limit=2)
    app.worker(queue="reports")
    app.add(40, delay=86_400)
    app.add(1, queue="reports", every=60)
    app.feed(0.2)
    run.attach(app)
    run.wait(30)
    app.add(1000, queue="import")
    run.wait(570)
    return healthy(app)


def bullmq_scale_from_zero(run):
    """A BullMQ worker starts 85 seconds after each batch of jobs, and stops when the queue is empty."""
    app = BullMq(run)
    worker = app.worker()
    app.add(5)
    run.attach(app)
    for _ in range(4):
        run.stop(worker)
        run.wait(30)
        app.add(100)
        run.wait(85)
        worker = app.worker()
        run.wait(25)
    needs = {"rule": "jobs_unattended", "object": app.row("mail"), "forMs": 180_000}
    return {**healthy(app, pause=105), "needs": needs}


def sidekiq_batches(run):
    """In two batches of 2,000 Sidekiq jobs, 8% are retried at the default backoff, and a deployment interrupts one batch."""
    app = Sidekiq(run)
    worker = app.worker(rate=3)
    app.add(5)
    run.attach(app)
    run.wait(30)
    app.add(2000, flaky=0.08)
    run.wait(230)
    app.add(2000, flaky=0.08)
    run.wait(30)
    worker.send_signal(signal.SIGTSTP)
    run.wait(15)
    run.stop(worker)
    app.worker(rate=3)
    run.wait(240)
    return healthy(app, pause=60, retries=True)


def sidekiq_import_first(run):
    """A Sidekiq process takes an import of 10 minutes before the jobs of a less urgent queue."""
    app = SidekiqWithImport(run)
    _begin(run, app)
    return _import_first(run, app, 1200, seconds=5)


def celery_retries(run):
    """Of 2 Celery tasks a second, 8% call retry() once or twice, with the default delay of 3 minutes."""
    app = Celery(run)
    app.worker()
    app.feed(2, flaky=0.08)
    run.attach(app)
    run.wait(600)
    return healthy(app, finish=390, retries=True)


def rq_scheduler(run):
    """An RQ worker with a scheduler runs immediate and scheduled jobs, of which 8% succeed at a retry."""
    app = Rq(run)
    app.worker(scheduler=True)
    app.add(20, delay=86_400)
    app.feed(0.5, flaky=0.08, backoff=30)
    app.feed(0.2, flaky=0.08, backoff=30, delay=45)
    run.attach(app)
    run.wait(480)
    return healthy(app, finish=90, retries=True)


def rq_import_first(run):
    """An RQ worker takes an import of 10 minutes before the jobs of a less urgent queue."""
    app = Rq(run)
    _begin(run, app, queues="import,mail")
    return _import_first(run, app, 140, seconds=4)


def sentinel_failovers(run):
    """An operator runs SENTINEL FAILOVER six times under a working BullMQ application."""
    servers = Sentinel(run)
    app = BullMq(run, servers)
    app.worker()
    app.feed(2)
    run.attach(app)
    for _ in range(6):
        # The period is no multiple of the interval between polls, so the polls see different moments of a failover.
        run.wait(37)
        before = servers.primaries()
        run.wait_until(lambda: servers.sentinels[0].call("SENTINEL", "FAILOVER", "main") == ["OK"], "a failover", 30)
        run.wait(40)
        after = servers.primaries()
        require(len(after) == 1 and after != before, "the failover did not finish")
    run.wait(30)
    # Until Sentinel demotes the former primary, that server accepts jobs, which are then lost unless they have run.
    return healthy(app, finish=90, lost=150)


# Outages


def stream_consumer_dead(run):
    """The only consumer of a stream dies with pending entries, a minute after the attach."""
    app = RedisStream(run)
    consumer = app.worker()
    app.feed(5)
    run.attach(app)
    run.wait(60)
    app.begin("hung")
    run.wait(3)
    run.kill(consumer)
    require(app.server.call("XPENDING", "mail", "mailer")[0] != "0", "no entry is pending")
    run.wait(400)
    return stopped(app, READER_STUCK, within=360)


def bullmq_new_error(run):
    """After five minutes in which 8% of BullMQ jobs succeed at a retry, every job fails with a new error."""
    app = BullMq(run)
    app.worker()
    app.feed(3, flaky=0.08, backoff=120)
    run.attach(app)
    run.wait(300)
    since = app.begin("broken")
    run.wait(345)
    return failing(app, since, JOBS_FAIL, within=300)


def bullmq_duplicates_failing(run):
    """A producer adds the same 50 BullMQ job ids every 10 seconds. Every attempt fails, with an exponential backoff."""
    app = BullMq(run)
    _begin(run, app)
    since = app.begin("broken")
    for _ in range(35):
        app.add(50, duplicates="fixed", options=EXPONENTIAL_BACKOFF)
        run.wait(10)
    return failing(app, since, JOBS_FAIL, within=300)


def bullmq_debounced_failing(run):
    """BullMQ debounces five additions into each job. Every attempt begins to fail, with an exponential backoff."""
    app = BullMq(run)
    app.worker()
    app.feed(2, delay=5, duplicates="debounced", options=EXPONENTIAL_BACKOFF)
    run.attach(app)
    run.wait(60)
    log = app.log()
    require(len(log.successes) <= len(log.due), "the additions were not debounced")
    since = app.begin("broken")
    run.wait(345)
    return failing(app, since, JOBS_FAIL, within=300)


def bullmq_long_backoff(run):
    """50 BullMQ jobs always fail, and wait 400 seconds for each retry."""
    app = BullMq(run)
    _begin(run, app)
    since = app.begin("broken")
    app.add(50, backoff=400)
    run.wait(670)
    require(len(app.log().failures) == 100, "not every job has failed twice")
    return failing(app, since, JOBS_FAIL, within=300)


def bullmq_limiter_too_low(run):
    """A BullMQ worker with concurrency 50 starts 2 jobs a second, each of 2 seconds. After a burst, 3 a second arrive."""
    app = BullMq(run)
    _begin(run, app, rate=0.5, limit=2, concurrency=50)
    since = time.time()
    app.add(1200)
    app.feed(3)
    run.wait(520)
    return outpaced(app, since, JOBS_WAIT, within=480)


def bullmq_delayed_worker_gone(run):
    """The worker of a BullMQ queue whose jobs are all delayed by 5 seconds is gone for five minutes."""
    app = BullMq(run)
    worker = app.worker()
    app.feed(1, delay=5)
    run.attach(app)
    run.wait(90)
    run.kill(worker)
    run.wait(300)
    app.worker()
    run.wait(90)
    return stopped(app, WORKERS_GONE, within=150)


def bullmq_scheduler_worker_hung(run):
    """The only worker of a BullMQ job scheduler hangs in a job."""
    app = BullMq(run)
    app.worker()
    app.add(1, every=15)
    run.attach(app)
    run.wait(60)
    app.begin("hung")
    run.wait(570)
    return stopped(app, JOBS_WAIT, within=510)


def bullmq_throttled(run):
    """An upstream service keeps responding with 429, and the BullMQ worker throws RateLimitError each time."""
    app = BullMq(run)
    app.worker(limit=100)
    app.feed(1)
    run.attach(app)
    run.wait(60)
    since = app.begin("throttled")
    run.wait(525)
    return failing(app, since, JOBS_WAIT, within=480)


def sidekiq_mostly_failing(run):
    """Of 2 Sidekiq jobs a second, 90% of the attempts begin to fail, and are retried at the default backoff."""
    app = Sidekiq(run)
    app.worker()
    app.feed(2)
    run.attach(app)
    run.wait(90)
    since = app.begin("broken", share=0.9)
    run.wait(345)
    return failing(app, since, JOBS_FAIL, within=300, share=0.85)


def sidekiq_quiet(run):
    """A deployment quiets the only Sidekiq process while retries are pending, and starts no successor."""
    app = Sidekiq(run)
    worker = app.worker()
    app.feed(1, flaky=0.08)
    run.attach(app)
    run.wait(60)
    app.add(300, flaky=0.08)
    run.wait(10)
    worker.send_signal(signal.SIGTSTP)
    run.wait(525)
    require(app.server.call("ZCARD", "retry") != ["0"], "no retry is pending")
    return stopped(app, WORKERS_GONE, within=480)


def celery_all_retrying(run):
    """Each of 2 Celery tasks a second begins to call retry(), with the default delay of 3 minutes."""
    app = Celery(run)
    app.worker()
    app.feed(2)
    run.attach(app)
    run.wait(90)
    since = app.begin("broken")
    run.wait(345)
    return failing(app, since, JOBS_FAIL, within=300)


def celery_slow_failures(run):
    """Each of 20 Celery tasks fails after 120 seconds, and calls retry() with the default delay of 3 minutes."""
    return _fail_slowly(run, 120)


def celery_slow_failures_short_backoff(run):
    """Each of 20 Celery tasks fails after 60 seconds, and is retried after 5 seconds, up to 100 times."""
    return _fail_slowly(run, 60, backoff=5, retries=100)


def celery_prefetched_hung(run):
    """A Celery worker with concurrency 4 hangs in four tasks, and has prefetched the other ten."""
    app = Celery(run)
    _begin(run, app, concurrency=4)
    app.begin("hung")
    app.add(14)
    run.wait(520)
    require(app.server.call("LLEN", "celery") == ["0"], "the worker has not prefetched every task")
    return stopped(app, JOBS_WAIT, within=480)


def celery_prefetched_killed(run):
    """The only Celery worker is killed while it runs four tasks and has prefetched the other ten."""
    app = Celery(run)
    worker = _begin(run, app, concurrency=4)
    app.add(14, seconds=60)
    run.wait(10)
    require(app.server.call("LLEN", "celery") == ["0"], "the worker has not prefetched every task")
    run.kill(worker)
    since = time.time()
    run.wait(490)
    return stopped(app, WORKERS_GONE, within=450, since=since)


def rq_killed_with_scheduler(run):
    """The only RQ worker is killed together with its scheduler, while immediate and scheduled jobs keep arriving."""
    app = Rq(run)
    worker = app.worker(scheduler=True)
    app.feed(0.2)
    app.feed(0.2, delay=20)
    run.attach(app)
    run.wait(45)
    run.kill(worker)
    run.wait(645)
    return stopped(app, WORKERS_GONE, within=600)


def rq_without_scheduler(run):
    """A deployment starts the RQ worker without its scheduler, so only the immediate jobs run."""
    app = Rq(run)
    worker = app.worker(scheduler=True)
    app.feed(0.2)
    app.feed(0.2, delay=20)
    run.attach(app)
    run.wait(60)
    run.stop(worker)
    app.worker()
    run.wait(560)
    return overdue(app, WORKERS_GONE, within=510)


def sentinel_two_primaries(run):
    """An operator promotes the replica by hand, and an ACL keeps Sentinel from demoting it for three minutes."""
    servers = Sentinel(run)
    app = BullMq(run, servers)
    app.worker()
    app.feed(2)
    run.attach(app)
    run.wait(120)
    servers.second.call("REPLICAOF", "NO", "ONE")
    since = time.time()
    servers.second.call("ACL", "SETUSER", "default", "-replicaof", "-slaveof")
    run.wait(180)
    require(len(servers.primaries()) == 2, "Sentinel has demoted the second primary")
    servers.second.call("ACL", "SETUSER", "default", "+@all")
    run.wait_until(lambda: len(servers.primaries()) == 1, "the demotion")
    until = time.time()
    run.wait(120)
    return outage("", since, until, ["system_conflict", "system_degraded"], within=60)
