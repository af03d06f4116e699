using Hangfire;
using Hangfire.Redis.StackExchange;
using StackExchange.Redis;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Hangfire with its Redis storage, in this process. Its jobs use the queue <c>default</c>.</summary>
internal sealed class HangfireDriver : JobDriver
{
    private readonly ConnectionMultiplexer _redis;
    private BackgroundJobServer? _server;

    public HangfireDriver(RedisServer redis, string prefix = RedisStorageOptions.DefaultPrefix)
    {
        _redis = ConnectionMultiplexer.Connect($"{redis.Address},connectTimeout=60000,syncTimeout=60000");
        Storage = new(_redis, new() { Prefix = prefix });
    }

    public RedisStorage Storage { get; }

    public string[] Queues { get; init; } = ["default"];

    public override Task<string> AddAsync(string label, string error = "", bool isDelayed = false, int priority = 0)
    {
        var (client, folder) = (new BackgroundJobClient(Storage), Folder);
        return Task.FromResult(isDelayed
            ? client.Schedule(() => HangfireJobs.Send(folder, label, error), TimeSpan.FromHours(1))
            : client.Enqueue(() => HangfireJobs.Send(folder, label, error)));
    }

    public override async Task AddVariantAsync(string variant, string label, string error)
    {
        var client = new BackgroundJobClient(Storage);
        var folder = Folder;
        var parent = $"parent of {label}";
        _ = variant switch
        {
            Soon => client.Schedule(() => HangfireJobs.Send(folder, label, error), TimeSpan.FromMilliseconds(300)),
            Backoff => client.Enqueue(() => HangfireJobs.SendTwice(folder, label, error)),
            Flow => client.ContinueJobWith(await AddAsync(label, error), () => HangfireJobs.Send(folder, parent, "")),
            _ => throw new NotSupportedException(variant),
        };
    }

    /// <summary>Adds a job that is retried after an hour.</summary>
    public void AddPersistent(string error)
    {
        var folder = Folder;
        new BackgroundJobClient(Storage).Enqueue(() => HangfireJobs.SendHourly(folder, "persistent", error));
    }

    public void AddHeldRetry()
    {
        var folder = Folder;
        new BackgroundJobClient(Storage).Enqueue(() => HangfireJobs.HoldTheRetry(folder));
    }

    /// <summary>Schedules a job whose queue only its attribute names.</summary>
    public string ScheduleUrgent(string label)
    {
        var folder = Folder;
        return new BackgroundJobClient(Storage).Schedule(() => HangfireJobs.SendUrgent(folder, label), TimeSpan.FromHours(1));
    }

    /// <summary>Runs only Hangfire's scheduler, until it has enqueued a job.</summary>
    public async Task EnqueueDueJobsAsync()
    {
        var before = (await CountAsync()).Ready;
        using var scheduler = new Hangfire.Server.BackgroundProcessingServer(
            Storage, [new Hangfire.Server.DelayedJobScheduler(TimeSpan.FromMilliseconds(100))]);
        await Eventually.HoldsAsync(async () => (await CountAsync()).Ready > before);
    }

    public override Task<JobCounts> CountAsync()
    {
        var all = Storage.GetMonitoringApi().GetStatistics();
        return Task.FromResult(new JobCounts(all.Enqueued, all.Scheduled, all.Processing, all.Failed, null, (int)all.Servers));
    }

    public override Task StartWorkerAsync()
    {
        _server = new(new() { WorkerCount = 2, Queues = Queues, SchedulePollingInterval = TimeSpan.FromMilliseconds(200) }, Storage);
        return Task.CompletedTask;
    }

    public override async Task StopWorkerAsync()
    {
        using var server = _server;
        _server = null;
        server?.SendStop();
        await (server?.WaitForShutdownAsync(CancellationToken.None) ?? Task.CompletedTask);
    }

    public override async ValueTask DisposeAsync()
    {
        IsHolding = false;
        await StopWorkerAsync();
        await _redis.DisposeAsync();
        await base.DisposeAsync();
    }
}

/// <summary>Hangfire runs only public methods.</summary>
public static class HangfireJobs
{
    private static readonly Lock Writing = new();

    [AutomaticRetry(Attempts = 0)]
    public static void Send(string folder, string label, string error)
    {
        if (error != "" && File.Exists(Path.Combine(folder, "broken")))
        {
            throw new InvalidOperationException(error);
        }

        SpinWait.SpinUntil(() => !label.StartsWith("hold", StringComparison.Ordinal) || !File.Exists(Path.Combine(folder, "hold")));
        lock (Writing)
        {
            File.AppendAllText(Path.Combine(folder, "runs"), $"{label.Split('~')[0]}|{error}\n");
        }
    }

    [AutomaticRetry(Attempts = 1, DelaysInSeconds = [1])]
    public static void SendTwice(string folder, string label, string error) => Send(folder, label, error);

    [AutomaticRetry(DelaysInSeconds = [3600])]
    public static void SendHourly(string folder, string label, string error) => Send(folder, label, error);

    [AutomaticRetry(Attempts = 1, DelaysInSeconds = [1])]
    public static void HoldTheRetry(string folder)
    {
        var tried = Path.Combine(folder, "tried");
        if (!File.Exists(tried))
        {
            File.WriteAllText(tried, "");
            throw new InvalidOperationException("The first attempt fails.");
        }

        Send(folder, "hold", "");
    }

    [Queue("urgent")]
    public static void SendUrgent(string folder, string label) => Send(folder, label, "");
}
