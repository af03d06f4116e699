using Etcdserverpb;
using Mvccpb;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Etcd;

/// <summary>
/// The PostgreSQL clusters that Patroni manages through etcd. Each has the keys <c>namespace/scope/leader</c>, <c>members/name</c> and
/// <c>initialize</c>, among others. The leader key expires with its lease, and the key <c>initialize</c> stays.
/// </summary>
internal sealed class PatroniClusters(ConnectionString address, EtcdConnection connection, Budget budget)
{
    private const string RowType = "patroni";
    private const string DefaultNamespace = "/service/";
    private const string Members = "/members/";
    private const string Initialize = "/initialize";
    private const int MinSystemId = 10;
    private const int MaxKeys = 10_000;
    private const int MaxClusters = 200;
    private const int MaxKeysOfCluster = 500;

    /// <summary>etcd logs each denied request, so the gateway seldom retries a namespace that it only guessed.</summary>
    private static readonly TimeSpan RetryDenied = TimeSpan.FromMinutes(5);

    private Dictionary<string, SystemLeader> _clusters = [];
    private DateTimeOffset _retryAt;

    /// <summary>Whether a key belongs to a cluster that the last poll found.</summary>
    public bool Owns(string key) => _clusters.Keys.Any(scope => key.StartsWith(scope + "/", StringComparison.Ordinal));

    /// <param name="otherKeys">Keys that were read for another purpose. They can reveal clusters in further namespaces.</param>
    public async Task ReadAsync(IEnumerable<string> otherKeys, Reading reading)
    {
        var (keys, attempt) = (otherKeys.ToList(), new Reading(reading.At));
        var isGuess = address["patroni"] is null && _clusters.Count == 0;
        foreach (var prefix in address.List("patroni", DefaultNamespace).Where(_ => !isGuess || reading.At >= _retryAt))
        {
            var range = new RangeRequest(EtcdConnection.Prefix(prefix)) { Limit = MaxKeys, Serializable = true, KeysOnly = true };
            var found = await attempt.OrGapAsync(budget.AskAsync(new("Range", Prefix: prefix), cancel => connection.RangeAsync(range, cancel)));
            keys.AddRange(found?.Kvs.Select(key => key.Key.ToStringUtf8()) ?? []);
            attempt.GapIf(found is { More: true }, $"Range {prefix}", $"Only the first {MaxKeys} keys are searched for Patroni clusters.");
        }

        _retryAt = attempt.Gaps.Any(gap => gap.IsDenied) ? reading.At + RetryDenied : _retryAt;
        var scopes = _clusters.Keys.Union(keys.Select(ScopeOf).OfType<string>()).ToList();
        attempt.GapIf(scopes.Count > MaxClusters, "Patroni", $"Only {MaxClusters} of {scopes.Count} clusters are read.");
        var clusters = new Dictionary<string, SystemLeader>();
        foreach (var some in scopes.Take(MaxClusters).Chunk(20))
        {
            var ranges = some.Select(scope => new RangeRequest(EtcdConnection.Prefix(scope + "/")) { Limit = MaxKeysOfCluster, Serializable = true });
            var found = await attempt.OrGapAsync(
                budget.AskAsync("Range", cancel => Task.WhenAll(ranges.Select(range => connection.RangeAsync(range, cancel))), some.Length));
            foreach (var (i, scope) in some.Index())
            {
                if ((found is not null ? RowOf(scope, found[i].Kvs) : _clusters.TryGetValue(scope, out var last) ? Reading.AsUnknown(last) : null) is { } row)
                {
                    clusters[scope] = row;
                }
            }
        }

        // A user who may not read the default namespace has not asked for Patroni.
        _clusters = clusters;
        reading.Rows.AddRange(clusters.Values);
        reading.Gaps.UnionWith(attempt.Gaps.Where(_ => !isGuess || clusters.Count > 0)
            .Select(gap => gap with { Request = SystemFacets.Leaders, Why = $"{gap.Request}: {gap.Why}" }));
    }

    private static string? ScopeOf(string key) => key.EndsWith(Initialize, StringComparison.Ordinal) ? key[..^Initialize.Length]
        : key.LastIndexOf(Members, StringComparison.Ordinal) is > 0 and var at ? key[..at]
        : null;

    private static MemberState StateOf(string json)
    {
        try
        {
            return JsonSerializer.Deserialize<MemberState>(json, MemberState.Options) ?? new();
        }
        catch (JsonException)
        {
            return new();
        }
    }

    /// <returns>Null if the keys are not Patroni's.</returns>
    private SystemLeader? RowOf(string scope, IEnumerable<KeyValue> found)
    {
        var keys = found.Select(key => (Name: key.Key.ToStringUtf8()[scope.Length..], Value: key.Value.ToStringUtf8())).ToList();
        var members = keys.Where(key => key.Name.StartsWith(Members, StringComparison.Ordinal))
            .Select(key => (Name: key.Name[Members.Length..], State: StateOf(key.Value))).ToList();
        var leader = keys.Find(key => key.Name == "/leader").Value is { Length: > 0 and <= Names.MaxBytes } name ? name : null;

        // The key "initialize" has PostgreSQL's system identifier.
        var isPatroni = keys.Exists(key => key.Name == Initialize && key.Value.Length >= MinSystemId && key.Value.All(char.IsAsciiDigit))
            || members.Exists(member => member.State.ConnUrl is not null || member.Name == leader)
            || (keys is not [] && _clusters.ContainsKey(scope));
        string[] running = [.. members.Where(member => member.State.State is null or "running" or "streaming").Select(member => member.Name)];
        var row = SystemLeader.Of(scope, RowType, leader, running, members.Count, members.Find(member => member.Name == leader).State?.Timeline);
        return isPatroni ? row with { Cause = leader is null ? SystemCauses.NoLeader : null } : null;
    }

    private sealed record MemberState(string? ConnUrl = null, string? State = null, long? Timeline = null)
    {
        public static readonly JsonSerializerOptions Options = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };
    }
}
