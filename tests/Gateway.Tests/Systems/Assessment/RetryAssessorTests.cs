using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems.Assessment.Queues;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>
/// Which jobs with retries left count as failing, in generated queues that are polled every 30 seconds.
/// </summary>
public sealed class RetryAssessorTests
{
    private const int OutageAt = 900;

    private static readonly DateTimeOffset Start = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    /// <summary>The library decides which counters exist, and the backoff is its default or a common one.</summary>
    public static TheoryData<string, int, double> Queues()
    {
        TheoryData<string, int, double> queues = [];
        (string, int)[] libraries =
        [
            (JobLibraries.BullMq, 5), (JobLibraries.BullMq, 60), (JobLibraries.BullMq, 120), (JobLibraries.BullMq, 900),
            (JobLibraries.Sidekiq, 30), (JobLibraries.Celery, 180), (JobLibraries.Rq, 60),
        ];
        foreach (var (library, backoff) in libraries)
        {
            foreach (var rate in (double[])[0.1, 2, 30])
            {
                queues.Add(library, backoff, rate);
            }
        }

        return queues;
    }

    [Theory]
    [MemberData(nameof(Queues))]
    public void RetriesThatSucceed_AreRoutine_AndAnOutageIsFoundInTime(string library, int backoff, double rate)
    {
        var found = Play(new(library, backoff, Every(rate)) { FailsFrom = OutageAt }, until: OutageAt + 1200);

        Assert.All(found.Where(each => each.Second <= OutageAt), each => Assert.Null(each.Failing));
        Assert.All(found.Where(each => each.Second >= OutageAt + 270), each => Assert.NotNull(each.Failing));
        var since = Assert.Single(found.Select(each => each.Failing?.Since).OfType<DateTimeOffset>().Distinct());

        // A few usual retries have no rate, so one that the outage has caught can date it.
        Assert.InRange((since - Start).TotalSeconds, OutageAt - (rate < 1 ? 120 : 10), OutageAt + 30);
    }

    [Theory]
    [InlineData(JobLibraries.BullMq, 30)]
    [InlineData(JobLibraries.BullMq, 180)]
    [InlineData(JobLibraries.Sidekiq, 30)]
    [InlineData(JobLibraries.Celery, 180)]
    public void Batches_WhoseRetriesSucceed_AreRoutine(string library, int backoff)
    {
        var batches = Enumerable.Range(0, 6000).Select(job => 40 + (job / 600 * 330) + (job % 600 / 100.0));

        Assert.All(Play(new(library, backoff, batches), until: 3600), each => Assert.Null(each.Failing));
    }

    [Theory]
    [InlineData(JobLibraries.BullMq, 0.65)]
    [InlineData(JobLibraries.Sidekiq, 0.65)]
    [InlineData(JobLibraries.Celery, 0.9)]
    public void MostAttemptsFailing_IsAnOutage(string library, double share)
    {
        var queue = new GeneratedQueue(library, library == JobLibraries.Celery ? 180 : 30, Every(2));

        Assert.NotNull(Play(queue with { FailsFrom = OutageAt, FailedShare = share }, until: OutageAt + 270)[^1].Failing);
    }

    [Theory]
    [InlineData(JobLibraries.BullMq)]
    [InlineData(JobLibraries.Sidekiq)]
    public void BriefFault_IsNoOutage_AndALongOneEndsWithItsRetries(string library)
    {
        var queue = new GeneratedQueue(library, 20, Every(2)) { FailsFrom = OutageAt };

        Assert.All(Play(queue with { FailsUntil = OutageAt + 60 }, until: 1800), each => Assert.Null(each.Failing));
        var found = Play(queue with { FailsUntil = OutageAt + 300 }, until: 1800).FindAll(each => each.Failing is not null);
        Assert.InRange(found[^1].Second, OutageAt + 300, OutageAt + 390);
    }

    [Theory]
    [InlineData(3, 90)]
    [InlineData(10, 20)]
    public void Jobs_ThatAreRemovedAfterTheirLastAttempt_HaveNotSucceeded(int attempts, int backoff)
    {
        var queue = new GeneratedQueue(JobLibraries.BullMq, backoff, Every(1)) { FailsFrom = OutageAt, MaxAttempts = attempts };

        var found = Play(queue, until: OutageAt + 1200);

        Assert.All(found.Where(each => each.Second <= OutageAt), each => Assert.Null(each.Failing));
        Assert.All(found.Where(each => each.Second >= OutageAt + 270), each => Assert.NotNull(each.Failing));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Duplicates_AreNoSuccesses(bool keepsCompleted)
    {
        var queue = new GeneratedQueue(JobLibraries.BullMq, 120, Every(0.2)) { Additions = 5, KeepsCompleted = keepsCompleted };

        Assert.NotNull(Play(queue with { FailsFrom = OutageAt }, until: OutageAt + 270)[^1].Failing);
    }

    [Theory]
    [InlineData(400)]
    [InlineData(3000)]
    public void Outage_LastsWhileItsJobsWait(int backoff)
    {
        var queue = new GeneratedQueue(JobLibraries.BullMq, backoff, Enumerable.Range(0, 50).Select(job => 100 + (job / 100.0)));

        var found = Play(queue with { FailsFrom = 0, FailsUntil = 5000 }, until: 7000).FindAll(each => each.Failing is not null);

        var succeedsAt = 100 + ((4900 + backoff - 1) / backoff * backoff);
        Assert.InRange(found[0].Second, 100, 400);
        Assert.InRange(found[^1].Second, succeedsAt - 30, succeedsAt + 60);
        Assert.Equal(((found[^1].Second - found[0].Second) / 30) + 1, found.Count);
        Assert.Single(found.Select(each => each.Failing!.Since).Distinct());
    }

    [Fact]
    public void SecondOutage_IsNews_WhileTheJobsOfTheFirstStillWait()
    {
        var batches = Enumerable.Range(0, 100).Select(job => 100 + (job / 50 * 2000) + (job / 1000.0));

        var last = Play(new(JobLibraries.BullMq, 5000, batches) { FailsFrom = 0 }, until: 2400)[^1].Failing;

        Assert.Equal((true, 100L), (last?.IsChange, last?.Count));
        Assert.InRange((last!.Since - Start).TotalSeconds, 2100, 2101);
    }

    [Fact]
    public void RetriesThatAreRunning_HaveNotRecovered()
    {
        var memory = RetryMemory.Empty;
        for (var second = 0; second <= 420; second += 30)
        {
            var state = second >= 330 ? JobStates.Active : JobStates.Delayed;
            var failing = Enumerable.Range(0, second < 150 ? 0 : 20).Select(id => new FailingJob($"{id}", 1, null) { State = state });
            memory = RetryAssessor.Assess(memory, Observe(JobLibraries.Celery, second, [.. failing]));
        }

        Assert.Equal(20, memory.Failing?.Count);
    }

    [Fact]
    public void SlowRetries_ThatRunWithoutATrace_AreAnOutageOnceTheyFail()
    {
        var memory = RetryMemory.Empty;
        for (var second = 0; second <= 480; second += 30)
        {
            var attempts = second < 450 ? 1 : 2;
            var count = second is < 150 or (>= 330 and < 450) ? 0 : 20;
            var failing = Enumerable.Range(0, count).Select(id => new FailingJob($"{id}", attempts, null));
            memory = RetryAssessor.Assess(memory, Observe(JobLibraries.Celery, second, [.. failing]));
        }

        Assert.Equal(20, memory.Failing?.Count);
    }

    [Fact]
    public void RescuedFailures_AreNoSuccessesOfSidekiq()
    {
        var memory = RetryMemory.Empty;
        for (var poll = 0; poll <= 7; poll++)
        {
            var failing = Enumerable.Range(0, poll == 0 ? 0 : 4)
                .Select(id => new FailingJob($"{id}", poll, Start.AddSeconds(30 * poll)) { Rescues = poll });
            var observed = Observe(JobLibraries.Sidekiq, 30 * poll, [.. failing]) with { SucceededInAllQueues = 4 * poll };
            memory = RetryAssessor.Assess(memory, observed);
        }

        Assert.Equal(4, memory.Failing?.Count);
    }

    [Fact]
    public void OldJobsWithoutTimes_AreNoOutage_HoweverOftenTheyFail()
    {
        var memory = RetryMemory.Empty;
        for (var poll = 0; poll < 60; poll++)
        {
            var failing = Enumerable.Range(0, 500).Select(id => new FailingJob($"{id}", 2 + poll, null));
            memory = RetryAssessor.Assess(memory, Observe(JobLibraries.Celery, 30 * poll, [.. failing]));

            Assert.Null(memory.Failing);
            Assert.Equal(poll < 10, memory.IsUnknown);
        }
    }

    [Fact]
    public void AGateway_ThatStartsDuringAnOutage_FindsItsStart()
    {
        var queue = new GeneratedQueue(JobLibraries.BullMq, 60, Every(1)) { FailsFrom = OutageAt, RetriedShare = 0 };

        var wave = Play(queue, from: OutageAt + 600, until: OutageAt + 630)[^1].Failing;

        Assert.Equal((Start.AddSeconds(OutageAt), 631L, false), (wave?.Since, wave?.Count, wave?.IsAtLeast));
    }

    private static IEnumerable<double> Every(double rate) =>
        Enumerable.Range(0, (int)(2200 * rate)).Select(job => job / rate);

    private static QueueObservation Observe(string library, int second, List<FailingJob> failing)
    {
        var jobs = new JobQueueView(library, "mail", Ready: 0, failing.Count, Active: 0, Failed: 0, IsPaused: false, Workers: 1);
        var at = Start.AddSeconds(second);
        return new(new("mail", library, SystemStates.Ok, 0, null) { Jobs = jobs }) { Retries = new(at, failing, IsSample: false) };
    }

    private static List<(int Second, FailingJobs? Failing)> Play(GeneratedQueue queue, int until, int from = 0)
    {
        var random = new Random(queue.Backoff);
        var jobs = queue.Arrivals.Select(at => (At: at, Failures: queue.FailuresOf(at, until, random))).ToList();
        var memory = RetryMemory.Empty;
        List<(int, FailingJobs?)> found = [];
        for (var second = from; second <= until; second += 30)
        {
            var added = jobs.FindAll(job => job.At <= second);
            var failing = added.Where(job => second < job.At + ((double)job.Failures * queue.Backoff))
                .Select(job => queue.JobOf(job.At, second)).ToList();
            var observed = Observe(queue.Library, second, failing) with
            {
                Appended = queue.Library == JobLibraries.BullMq ? added.Count * queue.Additions : null,
                SucceededInAllQueues = queue.Library == JobLibraries.Sidekiq ? added.Count - failing.Count : null,
            };
            if (queue.Library is JobLibraries.BullMq or JobLibraries.Rq && queue.KeepsCompleted)
            {
                var ends = added.Where(job => job.Failures + 1 != queue.MaxAttempts).Select(job => job.At + (job.Failures * queue.Backoff));
                var newest = ends.Where(at => at <= second).OrderDescending().Take(100).ToList();
                var since = Math.Max(newest.DefaultIfEmpty().Min(), second - 240);
                var successes = new Successes(Start.AddSeconds(since), newest.Count(at => at >= since));
                observed = observed with { Retries = observed.Retries! with { Successes = successes, HasConfirmedEnds = true } };
            }

            memory = RetryAssessor.Assess(memory, observed);
            found.Add((second, memory.Failing));
        }

        return found;
    }

    /// <param name="Arrivals">The second of each job's first attempt.</param>
    private sealed record GeneratedQueue(string Library, int Backoff, IEnumerable<double> Arrivals)
    {
        /// <summary>The share of the jobs that fail once or twice.</summary>
        public double RetriedShare { get; init; } = 0.08;

        public int FailsFrom { get; init; } = int.MaxValue;

        public int FailsUntil { get; init; } = int.MaxValue;

        /// <summary>The share of the attempts that fail during the outage.</summary>
        public double FailedShare { get; init; } = 1;

        public int? MaxAttempts { get; init; }

        /// <summary>How often each job is added. The library discards the duplicates, but counts them.</summary>
        public int Additions { get; init; } = 1;

        public bool KeepsCompleted { get; init; } = true;

        /// <summary>The failures after which the job waits for a retry.</summary>
        public int FailuresOf(double at, int until, Random random)
        {
            var usual = random.NextDouble() < RetriedShare ? random.Next(1, 3) : 0;
            var failures = 0;
            for (; at <= until; at += Backoff)
            {
                var isHit = at >= FailsFrom && at < FailsUntil && random.NextDouble() < FailedShare;
                if ((failures >= usual && !isHit) || failures + 1 == MaxAttempts)
                {
                    break;
                }

                failures++;
            }

            return failures;
        }

        /// <summary>Celery records no time of a failure.</summary>
        public FailingJob JobOf(double at, int second)
        {
            var retries = (int)((second - at) / Backoff);
            var job = new FailingJob($"{at}", 1 + retries, null) { State = JobStates.Delayed, MaxAttempts = MaxAttempts };
            if (Library == JobLibraries.Celery)
            {
                return job;
            }

            return job with { FirstAt = Start.AddSeconds(at), LastAt = Start.AddSeconds(at + (retries * Backoff)) };
        }
    }
}
