using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>
/// The six views as live topics, such as <c>systems:queues?system=cache</c>. A topic repeats the read of its REST route
/// while it has subscribers. Those with the same topic and permissions share one <see cref="Poll"/>.
/// </summary>
internal sealed class ViewTopics(
    ViewReader reader,
    LockHolders holders,
    Region region,
    RegionSet regions,
    ChangeFeed feed,
    MonitoringFaults faults,
    TimeProvider time) : IRestrictedTopicFamily
{
    /// <summary>The distinct pairs of topic and permissions in one region.</summary>
    private const int MaxPolls = 512;

    /// <summary>A slow read is followed by a pause of this multiple of its duration.</summary>
    private const int PauseFactor = 4;

    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(5);

    private static readonly ParameterDoc LimitDoc = new(PageQuery.LimitField, ParameterLocation.Query,
        $"Maximum number of rows: 1 to {PageQuery.MaxLimit}. Default {PageQuery.MaxLimit}.")
    {
        Type = JsonSchemaType.Integer,
        Minimum = 1,
        Maximum = PageQuery.MaxLimit,
    };

    private readonly Lock _gate = new();

    /// <summary>The console needs such subscriptions too, so one account must not use them all.</summary>
    private readonly AccountShares _shares =
        new(MaxPolls / AccountShares.CapacityFactor, "different subscriptions to views");

    private readonly Dictionary<(string Topic, string Permissions), Poll> _polls = [];

    public string Prefix => Topics.SystemRows;

    /// <summary>The number of views that are being read.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _polls.Count;
            }
        }
    }

    /// <summary>The parameters of a topic, apart from <c>region</c>.</summary>
    public static ParameterDoc[] DocsOf<TRow>()
        where TRow : SystemRow =>
    [
        .. RowFilter.DocsOf(SystemFacets.Of(typeof(TRow))),
        LimitDoc,
        .. TableQuery<TRow, SystemsTable<TRow>>.OrderDocs,
    ];

    /// <remarks>The query is checked when the topic is opened, so that the error can name the parameter.</remarks>
    public bool Accepts(string parameter) => SystemFacets.All.Contains(parameter.Split('?')[0]);

    public ITopic Open(string name, string parameter) => Open(name, parameter, Rights.All);

    /// <exception cref="BadHttpRequestException">The query is invalid, or too many views are being read.</exception>
    public ITopic Open(string name, string parameter, Rights rights) => parameter.Split('?')[0] switch
    {
        SystemFacets.Members => Open<SystemMember>(name, rights),
        SystemFacets.Leaders => Open<SystemLeader>(name, rights),
        SystemFacets.Locks => Open<SystemLock>(name, rights),
        SystemFacets.Queues => Open<SystemQueue>(name, rights),
        SystemFacets.Lag => Open<SystemLag>(name, rights),
        _ => Open<SystemConflict>(name, rights),
    };

    /// <summary>Turns the query of a topic into a request, for the code that parses the parameters of the REST route.</summary>
    private static DefaultHttpContext RequestOf(string name, ParameterDoc[] docs)
    {
        var context = new DefaultHttpContext();
        if (name.Split('?', 2) is [_, var query])
        {
            context.Request.QueryString = new QueryString("?" + query);
        }

        string[] known = [.. docs.Select(doc => doc.Name), RegionSet.Parameter];
        foreach (var (field, values) in context.Request.Query)
        {
            if (!known.Contains(field, StringComparer.OrdinalIgnoreCase))
            {
                throw new InvalidArgumentException(
                    field, $"The topic '{name}' has no parameter '{field}'. Parameters: {string.Join(", ", known)}.");
            }

            if (values.Count > 1)
            {
                throw new InvalidArgumentException(field, $"'{field}' is given twice.");
            }

            // As in a request, only a string can be empty.
            var doc = Array.Find(docs, each => each.Name.Equals(field, StringComparison.OrdinalIgnoreCase));
            if (values == "" && doc is { Type: not JsonSchemaType.String })
            {
                throw new InvalidArgumentException(field, $"'{field}' must not be empty.");
            }
        }

        return context;
    }

    private Subscription Open<TRow>(string name, Rights rights)
        where TRow : SystemRow
    {
        var request = RequestOf(name, DocsOf<TRow>());
        var filter = RowFilter.Read(request, SystemFacets.Of(typeof(TRow)), RegionOf(request));
        var query = TableQuery<TRow, SystemsTable<TRow>>.Of(request, PrefixQuery.All);
        if (QueryFilters.Text(request, PageQuery.LimitField) is null)
        {
            query = query with { Page = query.Page with { Limit = PageQuery.MaxLimit } };
        }

        var key = (name, LiveTopics.PermissionsKey(rights, name));
        lock (_gate)
        {
            if (!_polls.TryGetValue(key, out var poll))
            {
                var readings = new ViewReadings<TRow>(holders.Audit);
                poll = new Poll(key, readings) { Share = _shares.Take(rights) };
                _polls[key] = poll;
                var read = reader.Follow(filter, query, rights);
                Start(poll, async () => readings.Add(await read(CancellationToken.None)));
            }

            poll.Subscribers++;
            return new Subscription(this, poll);
        }
    }

    /// <returns>Null for all regions.</returns>
    private string? RegionOf(HttpContext request)
    {
        var named = QueryFilters.Word(request, RegionSet.Parameter, [RegionSet.All, .. regions.Options.All]);
        return named == RegionSet.All ? null : named ?? region.Id;
    }

    /// <summary>The poll outlives the request of its first subscriber, so it must not keep that request's context.</summary>
    private void Start(Poll poll, Func<Task<bool>> read)
    {
        using (ExecutionContext.SuppressFlow())
        {
            _ = Task.Run(() => RunAsync(poll, read));
        }
    }

    /// <param name="read">Returns whether the view has changed.</param>
    private async Task RunAsync(Poll poll, Func<Task<bool>> read)
    {
        try
        {
            while (IsSubscribed(poll))
            {
                var began = time.GetTimestamp();
                if (await read())
                {
                    feed.Changed.Beat();
                }

                poll.FirstRead.TrySetResult();
                var pause = Math.Clamp(time.GetElapsedTime(began).Ticks * PauseFactor, MinPause.Ticks, MaxPause.Ticks);
                await Task.Delay(TimeSpan.FromTicks(pause), time);
            }
        }
        catch (Exception error)
        {
            // A refusal means that the system or the saved view does not exist.
            if (error is not RefusedRequestException && IsSubscribed(poll))
            {
                faults.Report("live views", error);
            }

            Remove(poll);
            poll.Failure = error;
            poll.FirstRead.TrySetResult();
            feed.Changed.Beat();
        }
    }

    private bool IsSubscribed(Poll poll)
    {
        lock (_gate)
        {
            return poll.Subscribers > 0;
        }
    }

    private void Leave(Poll poll)
    {
        lock (_gate)
        {
            poll.Subscribers--;
            if (poll.Subscribers == 0)
            {
                Remove(poll);
            }
        }
    }

    /// <summary>A failed poll may already have a successor.</summary>
    private void Remove(Poll poll)
    {
        lock (_gate)
        {
            if (_polls.GetValueOrDefault(poll.Key) == poll)
            {
                _polls.Remove(poll.Key);
                poll.Share?.Dispose();
            }
        }
    }

    private sealed class Poll((string Topic, string Permissions) key, IViewReadings readings)
    {
        private volatile Exception? _failure;

        public (string Topic, string Permissions) Key => key;

        public int Subscribers { get; set; }

        /// <summary>The account that subscribed first holds it.</summary>
        public IDisposable? Share { get; init; }

        public TaskCompletionSource FirstRead { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>Ends the subscriptions.</summary>
        public Exception? Failure
        {
            get => _failure;
            set => _failure = value;
        }

        public IViewReadings Readings => readings;
    }

    private sealed class Subscription(ViewTopics topics, Poll poll) : IPolledTopic, IDisposable
    {
        /// <summary>No reading has this version, so a failure wakes the subscribers.</summary>
        private const long Failed = -1;

        public string Name => poll.Key.Topic;

        public long Version => poll.Failure is null ? poll.Readings.Version : Failed;

        public Task FirstRead => poll.FirstRead.Task;

        public TopicRead Snapshot() => RequireReadings().Snapshot();

        public TopicRead? Since(long version) => RequireReadings().Since(version);

        public void Dispose() => topics.Leave(poll);

        private IViewReadings RequireReadings() => poll.Failure is { } failure ? throw failure : poll.Readings;
    }
}
