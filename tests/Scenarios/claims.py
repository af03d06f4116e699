"""What a scenario can claim. Each function checks its claim against the application's log, and returns it for the truth."""

import time

from run import require

# The first rule is the expected one. The others also describe the outage correctly if it lasts.
READER_STUCK = ["reader_stuck", "reader_behind"]
WORKERS_GONE = ["jobs_unattended", "jobs_behind", "jobs_growing"]
JOBS_WAIT = ["jobs_behind", "jobs_growing"]
JOBS_FAIL = ["jobs_failed"]

MARGIN_SECONDS = 30


def healthy(app, pause=30, finish=30, lost=0, retries=False):
    """No work waited over `pause` seconds for a worker, and all but `lost` jobs older than `finish` seconds have succeeded."""
    for queue in app.queues:
        log = app.log(queue)
        require(log.successes, f"no job of {queue} has succeeded")
        late = [due for due in log.unfinished(log.end) if due < log.end - finish]
        require(len(late) <= lost, f"{len(late)} jobs of {queue} have not succeeded")
        require(bool(log.failures) == retries, f"{len(log.failures)} attempts have failed in {queue}")
        for start, end in log.gaps():
            if end - start > pause:
                waiting = [due for due in log.untried(start + pause) if due < end - pause]
                require(len(waiting) <= lost, f"{queue} paused for {end - start:.0f} s while jobs waited")
    return {"outages": []}


def stopped(app, rules, within, times=1, since=0):
    """That many times, no job succeeded for a long time, although jobs were due. No outage begins before `since`."""
    log = app.log()
    longest = sorted(log.gaps(), key=lambda gap: gap[1] - gap[0])[-times:]
    outages = []
    for start, end in sorted(longest):
        waiting = log.unfinished(start)
        require(waiting, "no job waited")
        until = None if end == log.end else end
        claim = outage(app.row(app.default_queue), max(start, min(waiting), since), until, rules, within)
        outages += claim["outages"]
    return {"outages": outages}


def outpaced(app, since, rules, within):
    """Jobs keep succeeding, but the backlog has grown since that time, and its oldest job is as old as the outage."""
    log = app.log()
    require(log.successes[-1] > log.end - MARGIN_SECONDS, "the jobs have stopped")
    waiting = log.unfinished(log.end)
    middle = (since + log.end) / 2
    earlier = [due for due in log.unfinished(middle) if due <= middle]
    require(len(waiting) > len(earlier), "the backlog has not grown")
    require(min(waiting) < since + MARGIN_SECONDS, "the oldest jobs have run")
    return outage(app.row(app.default_queue), since, None, rules, within)


def overdue(app, rules, within):
    """Some jobs became due and never ran, while others succeeded."""
    log = app.log()
    waiting = log.untried(log.end)
    require(waiting, "every job has run")
    require(log.successes[-1] > log.end - MARGIN_SECONDS, "the other jobs have stopped too")
    return outage(app.row(app.default_queue), min(waiting), None, rules, within)


def failing(app, since, rules, within, share=0.99):
    """At least that share of the attempts has failed since that time."""
    log = app.log()
    failures = [at for at in log.failures if at >= since]
    require(failures, "no attempt has failed")
    successes = [at for at in log.successes if at > failures[0] + 1]
    require(len(failures) >= share * (len(failures) + len(successes)), f"{len(successes)} attempts have succeeded")
    return outage(app.row(app.default_queue), failures[0], None, rules, within)


def poisoned(app, within):
    """One of the six partitions has not advanced since a record failed, and the others have kept up."""
    log = app.log()
    require(log.failures, "no record has failed")
    start = log.failures[0]
    cutoff = log.end - MARGIN_SECONDS
    added = [due for due in log.due.values() if start < due < cutoff]
    stuck = [due for due in log.unfinished(log.end) if start < due < cutoff]
    require(0.1 < len(stuck) / len(added) < 0.25, f"{len(stuck)} of {len(added)} records are stuck")
    return outage(app.row(app.default_queue), start, None, READER_STUCK, within)


def outage(row, start, until, rules, within):
    seconds = (until or time.time()) - start
    require(seconds >= within + MARGIN_SECONDS, f"the outage lasted only {seconds:.0f} s")
    period = {"from": round(start, 3), "until": until and round(until, 3)}
    return {"outages": [{"object": row, **period, "rules": rules, "withinSeconds": within}]}
