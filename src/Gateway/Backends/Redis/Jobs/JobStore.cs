using Quorate.Gateway.Backends.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs;

/// <summary>Sends the requests of job libraries to the current primary of one replication group. Reading needs no script.</summary>
internal sealed class JobStore(RedisServers redis, RedisTopology topology, string database, RedisNode primary)
{
    public const string Request = "Reading job queues";

    private const int CommandsPerRequest = 2000;
    private const int KeysPerCommand = 500;
    private const int MembersPerPage = 1000;
    private const int FewClients = 200;

    /// <summary>CLIENT LIST has no pages, so it is not sent to a server with more clients. This is the default of <c>maxclients</c>.</summary>
    private const int MaxClients = 10_000;

    /// <summary>How long CLIENT LIST is not sent after a denial, which the server logs.</summary>
    private static readonly TimeSpan DeniedPause = TimeSpan.FromMinutes(1);

    /// <summary>How long a result of CLIENT LIST is reused for each client beyond <see cref="FewClients"/>.</summary>
    private static readonly TimeSpan ReusePerClient = TimeSpan.FromMilliseconds(10);

    private DateTimeOffset _clientsDeniedAt;
    private (Dictionary<string, int>? Counts, TimeSpan Until) _clients;

    /// <summary>After this time, a list returns the jobs that it has read, and a cursor.</summary>
    public TimeSpan TimePerPage => redis.Deadlines.Of(Budget.Patience);

    /// <inheritdoc cref="RedisMemory.ReplyBytes"/>
    public int ReplyBytes => redis.ReplyBytes;

    public RedisNode Primary { get; set; } = primary;

    /// <summary>Why the clients can no longer be counted; null if they can, or never could.</summary>
    public SystemGap? ClientsGap { get; private set; }

    /// <inheritdoc cref="Budget.Time"/>
    public TimeProvider Time => redis.Time;

    private IEnumerable<RedisNode> ClientServers => Primary.IsCluster ? topology.Primaries : [Primary];

    public Task<RedisResult[]> ReadAsync(params IEnumerable<object[]> commands) => SendAsync(commands, omitsDenied: false);

    /// <summary>Pipelines the commands of all items, and returns each item with its replies.</summary>
    /// <param name="omitsDenied">Whether a key that the user may not read yields <see cref="RedisServers.Denied"/>.</param>
    public async Task<List<(T Item, RedisResult[] Replies)>> ReadEachAsync<T>(
        IEnumerable<T> items, Func<T, object[][]> commandsOf, bool omitsDenied = false)
    {
        var asked = items.Select(item => (Item: item, Commands: commandsOf(item))).ToList();
        var (replies, end) = (await SendAsync(asked.SelectMany(each => each.Commands), omitsDenied), 0);
        return asked.ConvertAll(each => (each.Item, replies[end..(end += each.Commands.Length)]));
    }

    /// <summary>Reads one short string for each item, with few commands. A key that the user may not read yields null.</summary>
    public async Task<List<(T Item, string? Value)>> GetEachAsync<T>(IEnumerable<T> items, Func<T, string> keyOf)
    {
        // In a cluster, one command cannot name the keys of different hash slots.
        var batches = await ReadEachAsync(
            items.Chunk(Primary.IsCluster ? 1 : KeysPerCommand), some => [["MGET", .. some.Select(keyOf)]], omitsDenied: true);
        return [.. batches.SelectMany(batch => batch.Item.Select((item, at) => (item, ValueAt(batch.Replies[0], at))))];

        static string? ValueAt(RedisResult reply, int at) => reply.Length > at ? (string?)reply[at] : null;
    }

    /// <inheritdoc cref="RedisPager.ReadAsync(string, IReadOnlyList{RedisRange}, bool, string?)"/>
    public Task<List<RedisPage>> PagesAsync(IReadOnlyList<RedisRange> ranges, bool abbreviates = false, string? sought = null) =>
        TwiceAsync(() => redis.Pager.ReadAsync(Primary.Address, ranges, abbreviates, sought));

    /// <inheritdoc cref="RedisPager.TryScriptAsync"/>
    public Task<RedisResult?> TryScriptAsync(string script, IEnumerable<object> keys, object[] arguments) =>
        TwiceAsync(() => redis.Pager.TryScriptAsync(Primary.Address, script, keys, arguments));

    /// <summary>Reads a set of names, and stops soon after <see cref="JobSite.MaxQueues"/>.</summary>
    public async Task<List<string>> MembersAsync(string key)
    {
        var (members, cursor) = (new HashSet<string>(), "0");
        do
        {
            var page = RedisServers.Items((await ReadAsync([["SSCAN", key, cursor, "COUNT", MembersPerPage]]))[0]);
            members.UnionWith(page is [] ? [] : JobData.Strings(page[1]));
            cursor = page is [] ? "0" : $"{page[0]}";
        }
        while (cursor != "0" && members.Count <= JobSite.MaxQueues);
        return [.. members];
    }

    /// <summary>A cluster client names its connection on any one server, or on all. As in BullMQ, the server with the most clients counts.</summary>
    /// <param name="keyOf">Groups the names of clients.</param>
    /// <returns>The number of this database's clients in each group; null if a server does not list them.</returns>
    public async Task<Dictionary<string, int>?> CountClientsAsync(Func<string, string> keyOf)
    {
        var clients = ClientServers.Max(server => server.Number("connected_clients")) ?? 0;
        if ((Time.GetUtcNow() - _clientsDeniedAt).Duration() < DeniedPause)
        {
            return null;
        }

        if (clients > FewClients && Time.GetUptime() < _clients.Until)
        {
            return _clients.Counts;
        }

        try
        {
            var counts = (await ListClientsAsync(keyOf)).CountBy(client => keyOf(client["name"])).ToDictionary();
            _clients = (counts, Time.GetUptime() + (ReusePerClient * (clients - FewClients)));
            ClientsGap = null;
            return counts;
        }
        catch (SystemFailure failure)
        {
            _clientsDeniedAt = failure.Gap.IsDenied ? Time.GetUtcNow() : default;
            ClientsGap = _clients.Counts is null ? null : failure.Gap;
            return null;
        }
    }

    /// <summary>
    /// Returns the fields of this database's named clients. Each group comes from the server that has most of its clients.
    /// </summary>
    /// <param name="keyOf">Groups the names of clients.</param>
    public async Task<List<Dictionary<string, string>>> ListClientsAsync(Func<string, string> keyOf)
    {
        var groups = new List<IGrouping<string, Dictionary<string, string>>>();
        foreach (var server in ClientServers)
        {
            if (server.Number("connected_clients") > MaxClients)
            {
                throw new SystemFailure(new($"CLIENT LIST at {server.Address}", $"The server has more than {MaxClients} clients."));
            }

            groups.AddRange(
                from line in $"{await redis.AskAsync(server.Address, "CLIENT LIST")}".Split('\n')
                let client = RedisServers.Pairs(line, " ", '=')
                where client.GetValueOrDefault("db") == database && client.GetValueOrDefault("name") is { Length: > 0 }
                group client by keyOf(client["name"]));
        }

        return [.. groups.GroupBy(group => group.Key).SelectMany(copies => copies.MaxBy(group => group.Count())!)];
    }

    /// <summary>One slow reply must not end an operation of hundreds of requests.</summary>
    private static async Task<T> TwiceAsync<T>(Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (SystemFailure failure) when (failure.Gap.Kind == FailureKinds.TimedOut)
        {
            return await read();
        }
    }

    private async Task<RedisResult[]> SendAsync(IEnumerable<object[]> commands, bool omitsDenied)
    {
        var replies = new List<RedisResult>();
        foreach (var some in commands.Chunk(CommandsPerRequest))
        {
            replies.AddRange(await TwiceAsync(() => redis.PipelineAsync(Primary.Address, Request, some, omitsDenied)));
        }

        return [.. replies];
    }
}
