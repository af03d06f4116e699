using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Actions;

/// <summary>Sends the scripts of job actions to the primary that Sentinel names now, which the last poll may not know.</summary>
internal sealed class JobWriter(ConnectionString address, Budget budget, RedisServers redis, RedisTopology topology) : IDisposable
{
    /// <summary>The name of the request in a failure that a failover has caused.</summary>
    public const string Failover = "Checking the primary";

    private const int ScriptsPerRequest = 20;

    /// <summary>
    /// Redis executes a script that it has received even after a timeout. Only the reply tells what was changed. The arguments of a
    /// preview can also take long to send, because they contain whole jobs.
    /// </summary>
    private readonly RedisServers _patient = new(address, budget) { Timeout = TimeSpan.FromSeconds(30) };

    /// <summary>Makes the queue's store read from the current primary.</summary>
    /// <returns>The primary's address.</returns>
    public async Task<string> PrimaryAsync(JobQueue queue)
    {
        var known = queue.Store.Primary;
        if (known.Watched is not { } name)
        {
            return known.Address;
        }

        var opinion = await SentinelOpinion.SettleAsync(redis, topology, name);
        var primary = Array.Find(topology.Up, server => server.Address == opinion.Primary);
        if (opinion.IsFailingOver || primary is null)
        {
            throw new SystemFailure(new(Failover, $"'{name}' is failing over, or its primary is unreachable. Try again."));
        }

        queue.Store.Primary = primary;
        return primary.Address;
    }

    /// <exception cref="SystemFailure">A failover has begun, so earlier writes to this primary may be lost.</exception>
    public async Task ConfirmAsync(JobQueue queue, string primary)
    {
        if (queue.Store.Primary.Watched is not { } name)
        {
            return;
        }

        var opinion = await SentinelOpinion.AskAsync(redis, topology, name);
        if (opinion.IsFailingOver || opinion.Primary != primary)
        {
            throw new SystemFailure(new(Failover, $"'{name}' has failed over during the action."));
        }
    }

    /// <summary>Runs a script that only reads, once for each list of arguments.</summary>
    public async Task<List<RedisResult>> PreviewAsync(JobQueue queue, string script, IEnumerable<object[]> calls)
    {
        var replies = new List<RedisResult>();
        foreach (var some in calls.Chunk(ScriptsPerRequest))
        {
            var commands = some.Select(arguments => redis.EvalArguments(script, [queue.Layout.Sets[0].Key], arguments));
            replies.AddRange(await _patient.AskEachAsync(queue.Store.Primary.Address, "EVAL", commands));
        }

        return replies;
    }

    public Task<RedisResult> ApplyAsync(JobQueue queue, string primary, string script, object[] arguments) =>
        _patient.EvaluateAsync(primary, script, [queue.Layout.Sets[0].Key], arguments);

    /// <summary>Returns after the earlier scripts have ended. Fails if the queue's hash slot has moved.</summary>
    public Task DrainAsync(JobQueue queue, string primary) => ApplyAsync(queue, primary, "return 0", []);

    public void Dispose() => _patient.Dispose();
}
