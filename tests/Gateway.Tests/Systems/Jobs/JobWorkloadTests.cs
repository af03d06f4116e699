using System.Globalization;
using Quorate.Client;
using Xunit.Abstractions;
using static Quorate.Testing.ScriptedJobDriver;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>
/// Runs the <see cref="JobEntanglements"/> and a <see cref="JobWorkload"/> with each library. <c>./soak.sh --jobs</c> sets JOB_SEED and
/// JOB_ROUNDS. JOB_SERVER and JOB_PYTHON select another server program on the PATH, and another Python with RQ and Celery.
/// </summary>
[Trait("Category", "Slow")]
public sealed class JobWorkloadTests(GuardedFixture gateways, ITestOutputHelper output) : IClassFixture<GuardedFixture>
{
    private const string Allow = ",edit-job";

    private static readonly int Seed = Setting("JOB_SEED", 1);
    private static readonly int Rounds = Setting("JOB_ROUNDS", 6);
    private static readonly string Server = Environment.GetEnvironmentVariable("JOB_SERVER") ?? RedisServer.Program;

    /// <summary>Odd seeds use a custom prefix in the libraries that have one.</summary>
    private static readonly bool HasPrefix = Seed % 2 == 1;

    private static readonly string BullPrefix = HasPrefix ? "shop:jobs" : "bull";

    [JobLibraryFact(BullMq5)]
    public Task BullMq5_LosesNoJob() =>
        RunAsync($"{BullPrefix}:mail", redis => new ScriptedJobDriver(BullMq5, redis.Port, BullPrefix));

    [JobLibraryFact(BullMq6)]
    public Task BullMq6_LosesNoJob() =>
        RunAsync($"{BullPrefix}:mail", redis => new ScriptedJobDriver(BullMq6, redis.Port, BullPrefix));

    [JobLibraryFact(Bull)]
    public Task Bull_LosesNoJob() =>
        RunAsync($"{BullPrefix}:mail", redis => new ScriptedJobDriver(Bull, redis.Port, BullPrefix), $"&jobs=bull:{BullPrefix}");

    [JobLibraryFact(Sidekiq)]
    public Task Sidekiq_LosesNoJob() => RunAsync("sidekiq:mail", redis => new ScriptedJobDriver(Sidekiq, redis.Port));

    [JobLibraryFact(Celery)]
    public Task Celery_LosesNoJob() => HasPrefix
        ? RunAsync("shop:celery:mail", redis => new ScriptedJobDriver(Celery, redis.Port, "shop:"), "&jobs=celery:shop:")
        : RunAsync("celery:mail", redis => new ScriptedJobDriver(Celery, redis.Port));

    [JobLibraryFact(Rq)]
    public Task Rq_LosesNoJob() => RunAsync("rq:mail", redis => new ScriptedJobDriver(Rq, redis.Port));

    [RedisFact]
    public Task Hangfire_LosesNoJob() => HasPrefix
        ? RunAsync("shop:hangfire:default", redis => new HangfireDriver(redis, "shop:"), "&jobs=hangfire:shop:")
        : RunAsync("hangfire:default", redis => new HangfireDriver(redis));

    /// <summary>The failover comes before the download or before the action. Each step then fails, or is complete.</summary>
    [JobLibraryFact(BullMq6)]
    public async Task AClusterFailover_NeverLooksLikeAnEmptyQueue()
    {
        var random = new Random(Seed);
        var buses = FreePort.Next(2);
        await using var first = await RedisServer.LaunchAsync(Server, "cluster-enabled yes", $"cluster-port {buses[0]}");
        await using var second = await RedisServer.LaunchAsync(Server, "cluster-enabled yes", $"cluster-port {buses[1]}");
        await first.SayAsync("CLUSTER ADDSLOTSRANGE 0 16383", $"CLUSTER MEET 127.0.0.1 {second.Port} {buses[1]}");
        await Eventually.HoldsAsync(async () => (await second.SayAsync("CLUSTER INFO")).Contains("cluster_state:ok"));
        await second.SayAsync($"CLUSTER REPLICATE {await first.SayAsync("CLUSTER MYID")}");
        await Eventually.HoldsAsync(async () => (await first.SayAsync("CLUSTER INFO")).Contains("cluster_state:ok"));
        await using var library = new ScriptedJobDriver(BullMq6, first.Port, "{a}");
        await using var queue = await AttachedQueue.AddAsync(gateways, "{a}:mail", [first, second]);
        var request = new SystemActionRequest { All = true, State = JobStates.Delayed };
        for (var round = 0; round <= Rounds / 10; round++)
        {
            var ids = new List<string>();
            for (var left = random.Next(2, 6); left > 0; left--)
            {
                ids.Add(await library.AddAsync("later", isDelayed: true));
            }

            await queue.RowAsync(jobs => jobs.Delayed == ids.Count);
            var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, request);
            Func<Task>[] steps =
            [
                async () => Assert.Equal(ids, (await queue.ExportAsync(request, preview)).Select(job => job.Id)),
                async () => Assert.Equal(ids, (await queue.ListAsync(JobStates.Delayed)).Items.Select(job => job.Id)),
                () => DeleteAsync(queue, request with { Preview = preview.Id }, ids.Count),
            ];
            var failoverAt = round == 0 ? 0 : random.Next(steps.Length);
            foreach (var (at, step) in steps.Index())
            {
                await (at != failoverAt ? Task.CompletedTask : round % 2 == 0 ? FailOverAsync(first, second) : FailOverAsync(second, first));
                await queue.System.UntilAsync(() => IsAvailableAsync(step));
            }

            Assert.Equal(0, (await library.CountAsync()).Delayed);
        }

        var isFirstPrimary = (await first.SayAsync("ROLE")).StartsWith("master", StringComparison.Ordinal);
        var failed = isFirstPrimary ? first : second;
        var successor = isFirstPrimary ? second : first;
        failed.Kill();
        await successor.SayAsync("CLUSTER FAILOVER TAKEOVER");
        await queue.System.UntilAsync(async () =>
        {
            var shards = await gateways.Admin.ListSystemRowsAsync<SystemLeader>(queue.System.Name);
            return shards.Items is [var only] && only.Leader == successor.Address;
        });
    }

    private static int Setting(string name, int otherwise) =>
        Environment.GetEnvironmentVariable(name) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;

    private static async Task FailOverAsync(RedisServer primary, RedisServer replica)
    {
        await Eventually.HoldsAsync(async () => (await replica.SayAsync("INFO replication")).Contains("master_link_status:up"));
        await Eventually.HoldsAsync(async () => (await primary.SayAsync("CLUSTER NODES")).Contains("slave"));
        await replica.SayAsync("CLUSTER FAILOVER");
        await Eventually.HoldsAsync(async () => (await primary.SayAsync("ROLE")).StartsWith("slave", StringComparison.Ordinal));
    }

    private static async Task<bool> IsAvailableAsync(Func<Task> step)
    {
        try
        {
            await step();
            return true;
        }
        catch (QuorateException failure) when (failure.Code == ErrorCodes.SystemUnavailable)
        {
            return false;
        }
    }

    private static async Task DeleteAsync(AttachedQueue queue, SystemActionRequest request, int count) =>
        Assert.Equal(count, (await queue.ActAsync(SystemActions.DeleteJobs, request, new(request.Preview!, [])))!.Changed);

    private async Task RunAsync(string name, Func<RedisServer, JobDriver> open, string options = "")
    {
        output.WriteLine($"Replay: ./soak.sh --jobs --seed {Seed} --rounds {Rounds}");
        await using var redis = await RedisServer.LaunchAsync(Server);
        await using var library = open(redis);
        await library.AddAsync("first");
        await library.StartWorkerAsync();
        await using var queue = await AttachedQueue.AddAsync(gateways, name, [redis], Allow + options);
        await Eventually.HoldsAsync(() => library.Runs is [_]);
        var row = (await queue.RowAsync(_ => true)).Jobs!;
        for (var round = 0; round <= Rounds / 10 && library is ScriptedJobDriver scripted; round++)
        {
            await new JobEntanglements(new(Seed + round), scripted, queue, $"case{round}").RunAsync(row.Library);
        }

        using var monitor = new ScriptMonitor(redis);
        var workload = new JobWorkload(new(Seed), library, queue, monitor, row);
        await workload.RunAsync(Rounds);
        output.WriteLine(workload.Summary);
    }
}
