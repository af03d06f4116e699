using System.Collections.Concurrent;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Celery;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Redis.Jobs;

/// <summary>The job queues of one Redis, by replication group.</summary>
internal sealed class JobQueues : IJobKeys
{
    private const int MaxOpened = 200;

    /// <summary>How long a queue is read in every poll after a request for it. A request also reads a row again that is older.</summary>
    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(1);

    /// <summary>When each row was last requested.</summary>
    private readonly ConcurrentDictionary<string, DateTimeOffset> _opened = new();

    /// <summary>The entries of the option <c>queues</c>. A job queue with such a name needs no scan, and is read in every poll.</summary>
    private readonly HashSet<string> _named;

    private readonly ConnectionString _address;
    private readonly RedisServers _redis;
    private readonly RedisTopology _topology;
    private readonly Lock _gate = new();

    /// <summary>Libraries without a server, for the questions that depend only on names.</summary>
    private readonly IJobLibrary[] _templates;

    // Replaced as a whole, because requests read it during a poll.
    private volatile JobSite[] _sites = [];

    public JobQueues(ConnectionString address, RedisServers redis, RedisTopology topology)
    {
        (_address, _redis, _topology) = (address, redis, topology);
        _templates = LibrariesOn(StoreOn(new("")));
        _named = [.. address.List("queues").Where(entry => !KeyPatterns.IsGlob(entry))];
        Patterns = [.. _templates.SelectMany(library => library.Patterns).Distinct()];
    }

    public IReadOnlyList<string> Patterns { get; }

    /// <summary>Null unless the connection string allows watching Celery.</summary>
    public CeleryHost? Celery { get; init; }

    /// <summary>Every queue that has been read.</summary>
    public IEnumerable<JobQueue> All => _sites.SelectMany(site => site.Queues);

    public Task RecognizeAsync(RedisNode primary, IReadOnlyCollection<string> scanned, bool hasScanned, Reading reading) =>
        SiteOf(_topology.GroupOf(primary)!, primary)
            .RecognizeAsync(scanned.Concat(_named.SelectMany(MarkersOf)), hasScanned, reading);

    /// <summary>Why <see cref="All"/> can lack queues; null if it is complete.</summary>
    /// <exception cref="SystemFailure">No poll has read a primary.</exception>
    public List<SystemGap>? Gaps()
    {
        RequireSites();
        var gaps = _sites.SelectMany(site => site.Gaps).Distinct().ToList();
        if (_topology.WhyIncomplete is { } why)
        {
            gaps.Add(new(JobSite.Request, why));
        }

        return gaps is [] ? null : gaps;
    }

    public bool Owns(string key) => OwnerOf(key) is { } library && !library.IsLock(key);

    public IJobLibrary? OwnerOf(string key)
    {
        foreach (var site in _sites)
        {
            if (site.OwnerOf(key) is { } library)
            {
                return library;
            }
        }

        return null;
    }

    /// <summary>Like <see cref="OwnerOf"/>, but queries Redis for the libraries that no poll has recognised.</summary>
    public async Task<KeyOwner?> FindOwnerAsync(string key)
    {
        if (OwnerOf(key) is null)
        {
            await FollowCluesAsync(CluesFor(key, isThorough: true));
        }

        var owner = OwnerOf(key) is { } library ? new KeyOwner(library) : null;
        foreach (var site in LiveSites())
        {
            owner ??= await KeyOwner.SearchAsync(site, key);
        }

        return owner;
    }

    /// <summary>Prepares <see cref="Find"/> for a request, even if no scan has found the queue or its turn has not come.</summary>
    /// <exception cref="SystemFailure">The queue was not found, but can be among the keys that cannot be read.</exception>
    public async Task OpenAsync(string name)
    {
        var known = Find(name);
        List<string> denied = [];
        if (known is null)
        {
            var clues = _templates.SelectMany(library => library.Registries).Union(CluesFor(name.Split(':')[^1], isThorough: true));
            denied = await FollowCluesAsync([.. MarkersOf(name).Union(clues)]);
        }

        var isCurrent = _redis.Time.GetUtcNow() - known?.Row.ReadAt < Recent;
        foreach (var site in isCurrent ? [] : LiveSites())
        {
            await site.ReadNowAsync(name);
        }

        if ((known ?? Find(name)) is null)
        {
            RequireAbsent(name, denied);
        }
        else if (_opened.Count < MaxOpened || _opened.ContainsKey(name))
        {
            _opened[name] = _redis.Time.GetUtcNow();
        }
    }

    /// <inheritdoc cref="JobInstallation.RereadAsync"/>
    public async Task RereadAsync(JobQueue queue, bool countsShared)
    {
        foreach (var site in _sites.Where(site => site.Store == queue.Store))
        {
            await site.RereadAsync(queue, countsShared);
        }
    }

    /// <summary>Celery keeps one list for each priority, and an action on one list leaves the others.</summary>
    public async Task<List<string>> DescribeOtherListsAsync(string key)
    {
        if (All.FirstOrDefault(queue => queue.Layout.Sets.Any(set => set.Key == key)) is not { } owner)
        {
            return [];
        }

        var others = owner.Layout.Sets.Where(set => set.State == JobStates.Ready && set.Key != key);
        var sizes = await owner.Store.ReadEachAsync(others, set => [set.CountCommand], omitsDenied: true);
        var filled = sizes.FindAll(each => (long?)each.Replies[0] > 0);
        return filled.ConvertAll(each =>
            $"Ready jobs with another priority stay in the list '{each.Item.Key}': {each.Replies[0]}.");
    }

    public IJobLibrary? OwnerOfChannel(string channel) =>
        _sites.SelectMany(site => site.Libraries).Concat(_templates).FirstOrDefault(library => library.OwnsChannel(channel));

    /// <inheritdoc cref="IJobLibrary.CluesFor"/>
    public string[] CluesFor(string key, bool isThorough) => [.. _templates.SelectMany(library => library.CluesFor(key, isThorough)).Distinct()];

    /// <summary>Recognises the libraries that some keys reveal, without waiting for a poll or a scan.</summary>
    /// <returns>The clues that the user may not read.</returns>
    public async Task<List<string>> FollowCluesAsync(string[] clues)
    {
        if (clues is [])
        {
            return [];
        }

        RequireSites();
        var denied = new List<string>();
        foreach (var site in LiveSites())
        {
            denied.AddRange(await site.FollowCluesAsync(clues));
        }

        return denied;
    }

    /// <summary>Adds a row for each queue. Call it after <see cref="RecognizeAsync"/>.</summary>
    public async Task ReadAsync(Reading reading)
    {
        var groups = _topology.Groups.ToHashSet();
        lock (_gate)
        {
            foreach (var gone in _sites.Where(site => !groups.Contains(site.Group)))
            {
                gone.Celery?.Dispose();
            }

            _sites = Array.FindAll(_sites, site => groups.Contains(site.Group));
        }

        foreach (var closed in _opened.Where(each => reading.At - each.Value > Recent))
        {
            _opened.TryRemove(closed);
        }

        foreach (var site in _sites)
        {
            await site.CountAsync(reading, name => _opened.ContainsKey(name) || _named.Contains(name));
        }

        // A name in the option is otherwise taken for an empty list.
        var named = All.Select(queue => queue.Name).Where(_named.Contains).ToHashSet();
        reading.Queues.RemoveAll(queue => queue.Counts.Depth == 0 && named.Contains(queue.Name));
        reading.Queues.AddRange(All.Select(queue => queue.Observation).OrderBy(queue => queue.IsUnread));
    }

    /// <exception cref="SystemFailure">Several independent servers have such a queue.</exception>
    public JobQueue? Find(string name) => All.Where(queue => queue.Name == name).ToList() switch
    {
        [] => null,
        [var only] => only,
        var all => all.FindAll(queue => queue.Row.State != SystemStates.Unknown) is [var live] ? live
            : throw new SystemFailure(new("Reading job queues", $"Several primaries have a queue '{name}'. Add one system for each.")),
    };

    private void RequireSites()
    {
        if (_sites is [])
        {
            throw new SystemFailure(_topology.Stores.Any()
                ? new("Reading job queues", "The gateway has not yet checked which keys belong to job libraries. Try again.")
                : new("TYPE", "No primary is reachable."));
        }
    }

    private void RequireAbsent(string name, List<string> denied)
    {
        if (_topology.WhyIncomplete is { } why)
        {
            throw new SystemFailure(new(JobSite.Request, why));
        }

        if (denied.Intersect(MarkersOf(name)).Any())
        {
            throw new SystemFailure(new(JobSite.Request, $"The Redis user may not read the keys of '{name}'.", IsDenied: true));
        }
    }

    /// <summary>A server's own IsUp is false while a poll waits for its reply.</summary>
    private IEnumerable<JobSite> LiveSites() => _sites.Where(site => _topology.Up.Contains(site.Store.Primary));

    /// <summary>The keys that reveal the queue with this row name.</summary>
    private IEnumerable<string> MarkersOf(string name) => CluesFor(name + ":", isThorough: true)
        .Where(clue => clue.StartsWith(name, StringComparison.Ordinal))
        .Concat(_templates.SelectMany(library => library.MarkersOf(name)));

    private JobSite SiteOf(string group, RedisNode primary)
    {
        lock (_gate)
        {
            if (Array.Find(_sites, site => site.Group == group) is not { } known)
            {
                var store = StoreOn(primary);
                var libraries = LibrariesOn(store);
                var watch = primary.IsCluster ? null : Celery?.Watch(libraries, store);
                known = new(group, store, libraries) { Celery = watch };
                _sites = [.. _sites, known];
            }

            known.Store.Primary = primary;
            return known;
        }
    }

    private JobStore StoreOn(RedisNode primary) => new(_redis, _topology, $"{int.Parse(_address.Path ?? "0", CultureInfo.InvariantCulture)}", primary);

    private IJobLibrary[] LibrariesOn(JobStore store) =>
        [.. JobLibraryKind.All.SelectMany(kind => kind.Open(store, kind.PrefixesIn(_address)))];
}
