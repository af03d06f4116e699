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

    /// <summary>Schedules a job whose queue only its attribute names.</summary>
    public string ScheduleUrgent(string label)
    {
        var folder = Folder;
        return new BackgroundJobClient(Storage).Schedule(() => HangfireJobs.SendUrgent(folder, label), TimeSpan.FromHours(1));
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

        SpinWait.SpinUntil(() => label != "hold" || !File.Exists(Path.Combine(folder, "hold")));
        lock (Writing)
        {
            File.AppendAllText(Path.Combine(folder, "runs"), $"{label}|{error}\n");
        }
    }

    [Queue("urgent")]
    public static void SendUrgent(string folder, string label) => Send(folder, label, "");
}
