using System.Globalization;
using System.Text.RegularExpressions;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Redis;
using Quorate.Gateway.Backends.Redis.Jobs;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Polls one job library on request, without a gateway. Its user may not run scripts.</summary>
internal sealed class PolledLibrary : IAsyncDisposable
{
    private readonly RedisServers _servers;
    private readonly JobInstallation _installation;
    private readonly string _name;

    private PolledLibrary(RedisServer redis, ConnectionString address, string name)
    {
        Redis = redis;
        _name = name;
        _servers = new(address, GatewayTime.CreateBudget());
        var store = new JobStore(_servers, new(address, _servers), "0", new(redis.Address));
        var kind = JobLibraryKind.All.Single(each => each.Name == name);
        _installation = new(store, kind.Open(store, kind.Defaults).First());
    }

    public RedisServer Redis { get; }

    /// <summary>The keys that a scan would find.</summary>
    public List<string> Scanned { get; } = ["bull:mail:meta"];

    /// <summary>How far the time of a poll is ahead of the real time.</summary>
    public TimeSpan Ahead { get; set; }

    public ObjectSettings Settings { get; set; } = ObjectSettings.Default;

    /// <summary>Those of the last poll.</summary>
    public HashSet<SystemGap> Gaps { get; private set; } = [];

    public IEnumerable<JobQueueView> Queues => _installation.Queues.Select(queue => queue.Row.Jobs!);

    public IEnumerable<QueueObservation> Observations => _installation.Queues.Select(queue => queue.Observation);

    public JobCounter Counter => _installation.Counter;

    public JobQueue QueueOf(string queue) => _installation.Queues.Single(each => each.Layout.Queue == queue);

    public static async Task<PolledLibrary> StartAsync(string name)
    {
        var redis = await RedisServer.StartAsync();
        var address = await redis.GrantAsync(DocumentedPermissions.Systems, "Monitor");
        return new(redis, ConnectionString.Parse($"redis://{address}"), name);
    }

    /// <summary>Polls until no shared set is being counted.</summary>
    public async Task<JobQueueView> PollAsync(string queue = "mail")
    {
        await Eventually.HoldsAsync(async () =>
        {
            var reading = new Reading(DateTimeOffset.UtcNow + Ahead) { Settings = Settings };
            Gaps = reading.Gaps;
            await _installation.RecognizeAsync(Scanned.Concat(_installation.Library.Registries).ToHashSet(), reading);
            await _installation.Counter.CountSharedAsync(reading);
            await _installation.ReadTurnAsync(reading, _ => false);
            return _installation.Queues.All(each => each.Row.Caveats?.Contains(SystemCaveats.Counting) != true);
        });
        return Queues.Single(jobs => jobs.Queue == queue);
    }

    /// <summary>Like <see cref="PollAsync"/>, with the evidence that the public counts lack.</summary>
    public async Task<QueueObservation> ObserveAsync(string queue = "mail")
    {
        await PollAsync(queue);
        return QueueOf(queue).Observation;
    }

    /// <summary>Writes the failed jobs <c>{queue}{first}</c> to <c>{queue}{last}</c> as the library does.</summary>
    /// <param name="at">Lua: the Unix time in seconds for the number <c>i</c>.</param>
    /// <param name="ttl">Lua: the <c>failure_ttl</c> of RQ.</param>
    public Task FailAsync(int first, int last, string at, string queue = "mail", string ttl = "31536000")
    {
        var write = _name switch
        {
            JobLibraries.BullMq => """
                redis.call('HSET', 'bull:' .. queue .. ':meta', 'version', 'bullmq:6.0.0')
                redis.call('ZADD', 'bull:' .. queue .. ':failed', at * 1000 + 500, id)
                """,
            JobLibraries.Sidekiq => """
                redis.call('ZADD', 'dead', at + i / 1e6,
                    '{"jid":"' .. id .. '","class":"Send","args":[],"queue":"' .. queue .. '"}')
                """,
            JobLibraries.Hangfire => """
                redis.call('HSET', '{hangfire}:job:' .. id, 'Method', 'Send', 'Queue', queue)
                redis.call('ZADD', '{hangfire}:failed', at, id)
                """,
            _ => $"""
                redis.call('SADD', 'rq:queues', 'rq:queue:' .. queue)
                redis.call('HSET', 'rq:job:' .. id, 'ended_at', at)
                redis.call('ZADD', 'rq:failed:' .. queue, at + {ttl}, id)
                """,
        };
        var script = $"for i = {first}, {last} do local queue, id, at = '{queue}', '{queue}' .. i, {at} {write} end";
        return Redis.ExecuteAsync("EVAL", script, 0);
    }

    /// <summary>How often one poll sends the commands that a pattern matches.</summary>
    public async Task<long> CallsOfPollAsync(string commands)
    {
        await Redis.SayAsync("CONFIG RESETSTAT");
        await PollAsync();
        var calls = Regex.Matches(await Redis.SayAsync("INFO commandstats"), $"cmdstat_(?:{commands}):calls=([0-9]+)");
        return calls.Sum(match => long.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture));
    }

    public async ValueTask DisposeAsync()
    {
        _servers.Dispose();
        await Redis.DisposeAsync();
    }
}
