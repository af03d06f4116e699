using Grpc.Core;
using Quorate.Engines.Connections;
using Quorate.Logs.Connections;
using Quorate.Logs.Logs;

namespace Quorate.Engines.Logs;

/// <summary>Keeps a cluster below one prefix of an etcd: the path of the connection string, by default <c>quorate</c>.</summary>
public sealed class EtcdEngine : ILogEngine
{
    private readonly ConnectionString _address;
    private readonly EtcdConnection _etcd;
    private readonly EtcdLog _commands;

    public EtcdEngine(ConnectionString address)
    {
        (_address, _etcd) = (address, new EtcdConnection(address));
        var prefix = PrefixOf(address);
        _commands = new EtcdLog(_etcd, $"{prefix}/log/", address.Has("compact"));
        Snapshots = new EtcdLog(_etcd, $"{prefix}/snapshots/", compacts: false);
    }

    /// <summary>The names of all keys of a cluster begin with this string and a slash.</summary>
    public static string PrefixOf(ConnectionString address) => (address.Path ?? "quorate").TrimEnd('/');

    public string Address => _address.ToString();

    public ICommandLog Commands => _commands;

    public ICommandLog Snapshots { get; }

    /// <summary>Half of the default for <c>--quota-backend-bytes</c>, at which etcd rejects all writes.</summary>
    internal long CrowdedBytes { get; init; } = 1L << 30;

    public async Task<IReadOnlyList<string>> PrepareAsync(CancellationToken cancel) => _address.Has("unsafe") ? [] :
    [
        .. await ServesKubernetesAsync(cancel)
            ? ["Kubernetes stores its state in this etcd (/registry/), and would stop working if --quota-backend-bytes were reached. Use a separate etcd."]
            : (string[])[],
        .. (await Task.WhenAll(_address.Hosts.Select(host => FsyncProblemAsync(host, cancel)))).OfType<string>(),
    ];

    public async Task<LogHealth> CheckAsync(CancellationToken cancel)
    {
        var voters = Array.FindAll(await _etcd.MembersAsync(cancel), each => !each.Member.IsLearner);
        var copies = Array.ConvertAll(voters, each =>
            new LogCopy(each.Member.Name, each.Host, each.Status?.Leader == each.Member.ID, each.Status?.Leader > 0 || each.IsStatusDenied)
            {
                Fault = each.Status?.Leader == 0 ? Contracts.NodeConditions.Partitioned : null,
            });
        string?[] limitations =
        [
            Array.Exists(voters, each => each.IsStatusDenied) ? EtcdMember.StatusDenied : null,
            _commands.IsCompactionDenied ? EtcdLog.CompactionDenied : null,
        ];
        return new(copies, (voters.Length / 2) + 1)
        {
            Limitations = [.. limitations.OfType<string>()],
            Growth = GrowthAt(voters.Max(each => each.Status?.DbSizeInUse) ?? 0),
        };
    }

    public string Describe(Exception error) => error is RpcException { Status: var status } ? status.DebugException?.Message ?? status.Detail : error.Message;

    public void Dispose() => _etcd.Dispose();

    /// <remarks>The text has no current size, because each change of it is logged.</remarks>
    private string? GrowthAt(long bytes)
    {
        if (bytes <= CrowdedBytes || _commands.CompactsHistory)
        {
            return null;
        }

        var size = $"etcd's database exceeds {CrowdedBytes >> 20} MiB, and etcd rejects all writes at its quota.";
        if (_commands.IsCompactionDenied)
        {
            return $"{size} {EtcdLog.CompactionDenied}";
        }

        return $"{size} Run etcd with --auto-compaction-retention, or add compact=true to Cluster:Log "
            + "if no other application needs its history.";
    }

    private async Task<bool> ServesKubernetesAsync(CancellationToken cancel)
    {
        try
        {
            return (await _etcd.RangeAsync(new(EtcdConnection.Prefix("/registry/namespaces/")) { CountOnly = true }, cancel)).Count > 0;
        }
        catch (RpcException error) when (error.StatusCode == StatusCode.PermissionDenied)
        {
            return false;
        }
    }

    /// <summary>A member shows its command line; what its environment or a file sets cannot be seen.</summary>
    private async Task<string?> FsyncProblemAsync(string host, CancellationToken cancel)
    {
        using var http = new HttpClient(_etcd.CreateHandler()) { Timeout = TimeSpan.FromSeconds(2) };
        try
        {
            var variables = await http.GetStringAsync(new Uri(_etcd.UrlOf(host), "/debug/vars"), cancel);
            return variables.Contains("-unsafe-no-fsync\"") || variables.Contains("-unsafe-no-fsync=true")
                ? $"{host} runs with --unsafe-no-fsync and can lose writes in a crash."
                : null;
        }
        catch (Exception error) when (error is HttpRequestException or TaskCanceledException)
        {
            return null;
        }
    }
}
