namespace Quorate.Server.Platform.Safeguards;

/// <summary>A name against which grants are matched.</summary>
/// <param name="IsPrefix">Whether it stands for every name that begins with it.</param>
internal readonly record struct ObjectName(string Name, bool IsPrefix = false);

/// <summary>The names under which one attached system shows the content of its server.</summary>
/// <remarks>
/// A key, list, stream or lock has the key's name. A job queue has a name of its own. The mapping uses only names and the option
/// <c>jobs</c>, because it must also hold for a queue that an application creates later. The keys of Bull and BullMQ need no mapping:
/// they begin with the name of their queue.
/// </remarks>
/// <param name="connection">The connection string. Its secrets can be masked.</param>
/// <param name="rows">By facet.</param>
internal sealed class SystemNames(SystemView view, string connection, ILookup<string, SystemRow> rows)
{
    private readonly string[] _prefixes = ConnectionText.Parse(connection).List("jobs");

    public SystemView View => view;

    private bool IsRedis => view.Kind == "redis";

    private string Database => IsRedis ? view.Address.Split('/').ElementAtOrDefault(3)?.TrimStart('0') ?? "" : "";

    private IEnumerable<string> Servers => (view.Address.Split('/').ElementAtOrDefault(2)?.Split(',') ?? [])
        .Concat(rows[SystemFacets.Members].OfType<SystemMember>().Select(member => member.Address))
        .Select(address => address.ToLowerInvariant().Replace("localhost:", "127.0.0.1:", StringComparison.Ordinal));

    /// <summary>The libraries that keep whole jobs in lists: what precedes a queue's name in its row, and in its key.</summary>
    private IEnumerable<(string Row, string Key)> Lists =>
    [
        .. Prefixes(JobLibraries.Sidekiq, ":", "").Select(prefix => (prefix + "sidekiq:", prefix + "queue:")),
        .. Prefixes(JobLibraries.Celery, "", "").Select(prefix => (prefix + "celery:", prefix)),
    ];

    /// <summary>Whether both have a server and a database in common. Two DNS names of one host are not detected.</summary>
    public bool SharesDataWith(SystemNames other) =>
        view.Kind == other.View.Kind && Database == other.Database && Servers.Intersect(other.Servers).Any();

    /// <summary>The lists that hold the ready jobs of a job queue. None if its library keeps only ids in them.</summary>
    public IEnumerable<string> ReadyListsOf(string queue) =>
        Lists.Where(list => Begins(queue, list.Row)).Select(list => list.Key + queue[list.Row.Length..]);

    /// <summary>The names under which a key or topic can be read now.</summary>
    public IEnumerable<ObjectName> CurrentNamesOf(string key)
    {
        var queues = rows[SystemFacets.Queues].Where(row => row is SystemQueue { Jobs: not null }).Select(row => row.Name);
        return QueuesOf(key).Intersect(queues).Prepend(key).Select(name => new ObjectName(name));
    }

    /// <summary>The names under which a key or topic can be read now, or when a job library begins to use it.</summary>
    public IEnumerable<ObjectName> PossibleNamesOf(string key) =>
    [
        .. QueuesOf(key).Prepend(key).Select(name => new ObjectName(name)),
        .. LibrariesOf(key).Select(prefix => new ObjectName(prefix, IsPrefix: true)),
    ];

    private static bool Begins(string name, string prefix) => name.StartsWith(prefix, StringComparison.Ordinal);

    private static bool IsSidekiqSet(string name) =>
        name.Split(':') is ["dead" or "retry" or "schedule"] or [_, .., "work" or "workers"];

    private static bool IsOfAnyCeleryQueue(string key, string prefix) =>
        key == prefix + "unacked" || Begins(key, prefix + "quorate:celery:") || Begins(key, prefix + "celery-quorate-");

    private IEnumerable<string> QueuesOf(string key) =>
        Lists.Where(list => Begins(key, list.Key)).Select(list => list.Row + key[list.Key.Length..]);

    /// <summary>For a key that any queue of a library can show: what the names of those queues begin with.</summary>
    private IEnumerable<string> LibrariesOf(string key) =>
    [
        .. Prefixes(JobLibraries.Sidekiq, ":", "").Where(prefix => Begins(key, prefix) && IsSidekiqSet(key[prefix.Length..]))
            .Select(prefix => prefix + "sidekiq:"),
        .. Prefixes(JobLibraries.Celery, "", "").Where(prefix => IsOfAnyCeleryQueue(key, prefix))
            .Select(prefix => prefix + "celery:"),
        .. Prefixes(JobLibraries.Rq, ":", "rq:").Where(prefix => Begins(key, prefix)),
        .. Prefixes(JobLibraries.Hangfire, "", "{hangfire}:", "hangfire:").Where(prefix => Begins(key, prefix))
            .Select(prefix => prefix == "{hangfire}:" ? "hangfire:" : prefix + "hangfire:"),
    ];

    /// <param name="separator">What the library appends to a configured prefix.</param>
    private IEnumerable<string> Prefixes(string library, string separator, params string[] defaults)
    {
        var configured = _prefixes.Where(entry => Begins(entry, library + ":")).Select(entry => entry[(library.Length + 1)..])
            .Select(prefix => prefix.EndsWith(separator, StringComparison.Ordinal) ? prefix : prefix + separator);
        return IsRedis ? defaults.Union(configured) : [];
    }
}
