using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Node.Replication.Regions;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Replication.Regions;

/// <summary>Puts together what the regions served here say of themselves and of the links between them.</summary>
internal sealed class RegionMonitor
{
    /// <summary>The view is composed anew after this time: a scrape of the metrics asks for it a dozen times.</summary>
    private static readonly TimeSpan Fresh = TimeSpan.FromMilliseconds(200);

    /// <summary>A link with older changes under way counts as behind.</summary>
    private const double BehindSeconds = 2;

    private readonly RegionSet _regions;
    private readonly RegionServices _services;
    private readonly RegionAgents _agents;
    private readonly QuorumsElsewhere _elsewhere;
    private readonly TimeProvider _time;
    private readonly Dictionary<string, WriteRate> _rates = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private RegionsView? _current;

    public RegionMonitor(RegionSet regions, RegionServices services, RegionAgents agents, QuorumsElsewhere elsewhere, TimeProvider time)
    {
        (_regions, _services, _agents, _elsewhere, _time) = (regions, services, agents, elsewhere, time);

        // A link that was cut on purpose shows so at once.
        agents.Gate.Changed += Forget;
    }

    /// <summary>The regions as they were a moment ago; none when there is only one.</summary>
    public RegionsView Current
    {
        get
        {
            lock (_gate)
            {
                var now = _time.GetUtcNow();
                return _current is { } known && now - known.At < Fresh ? known : _current = Compose(now);
            }
        }
    }

    /// <summary>Whether there are several regions.</summary>
    public bool IsOn => !_regions.Options.AreOff;

    private bool IsCoordinator => _regions.Find(_regions.Options.Coordinator) is not null;

    /// <summary>Conflicts found by a region since it began, by strategy.</summary>
    internal IEnumerable<(string Region, ConflictStrategy Strategy, long Count)> Found() =>
        from region in _regions.Served
        from strategy in Enum.GetValues<ConflictStrategy>()
        select (region.Id, strategy, region.Cluster.Peek(state => state.Regions.Conflicts.Found(strategy)));

    private void Forget()
    {
        lock (_gate)
        {
            _current = null;
        }
    }

    private RegionsView Compose(DateTimeOffset now)
    {
        var options = _regions.Options;
        if (!IsOn)
        {
            return new RegionsView(now, options.Coordinator, [], [], options.Limits.ClockBudgetMs);
        }

        var facts = _regions.Served.Where(region => !region.Cluster.IsReplaying)
            .ToDictionary(region => region.Id, region => region.Cluster.Peek(state => RegionFacts.Of(state, options)), StringComparer.Ordinal);
        var links = options.All.SelectMany(to => options.All.Where(from => from != to).Select(from => Link(from, to, facts, now))).OfType<RegionLinkView>().ToList();
        var coordinator = facts.GetValueOrDefault(options.Coordinator);
        var regions = options.All.Select(id => View(id, facts.GetValueOrDefault(id), coordinator, links, now)).ToList();
        return new RegionsView(now, options.Coordinator, regions, links, options.Limits.ClockBudgetMs);
    }

    private RegionView View(string id, RegionFacts? facts, RegionFacts? coordinator, List<RegionLinkView> links, DateTimeOffset now)
    {
        var status = _agents.Find(id)?.Status;
        var incoming = links.Where(link => link.To == id).ToList();
        var (operations, bytes) = (incoming.Sum(link => link.LagOperations), incoming.Sum(link => link.LagBytes));
        return new RegionView(
            Id: id,
            Local: _regions.Find(id) is not null,
            IsCoordinator: id == _regions.Options.Coordinator,
            Phase: PhaseOf(id) ?? RegionPhases.Unknown,
            Clock: facts?.Clock ?? ClockOf(id, coordinator),
            Hlc: facts is null ? "" : Times.Text(facts.Hlc),
            ClockOffsetMs: facts is null ? 0 : Math.Max(0, facts.Hlc.UnixMs - now.ToUnixTimeMilliseconds()),
            QueueSize: facts?.QueueSize ?? 0,
            QueueBytes: facts?.QueueBytes ?? 0,
            Documents: facts?.Documents ?? 0,
            Deletions: facts?.Deletions ?? 0,
            Held: facts?.Held ?? 0,
            Conflicts: facts?.OpenConflicts ?? 0,
            Failures: (status?.FailureCount ?? 0) + (_regions.Find(id)?.Refused ?? 0) + (id == _regions.First.Id ? _agents.Refused : 0),
            Error: status?.Error,
            CatchUp: new CatchUpView(operations, bytes, operations == 0 ? 0 : Seconds(status, operations)),
            Quorum: _regions.Find(id) is { } region ? Quorum(region, now) : _elsewhere.Of(id));
    }

    private RegionQuorumView Quorum(Region region, DateTimeOffset now)
    {
        var topology = _services.Of(region).GetRequiredService<ITopologySource>().Current;
        var rate = _rates[region.Id] = WriteRate.After(_rates.GetValueOrDefault(region.Id), region.Cluster.Commands, now);
        return new RegionQuorumView(
            topology.Leader, topology.Term, topology.Voters, VoterGroups.Counting(topology).Count, rate.PerSecond, region.Cluster.WriteLatency.Figures().P99?.TotalMilliseconds)
        {
            FaultTolerance = topology.FaultTolerance,
            IsCutOff = topology.IsCutOff,
        };
    }

    private static double? Seconds(RegionStatus? status, long operations) =>
        status?.Origins.Sum(origin => origin.EventsPerMinute) is > 0 and var rate ? operations * 60.0 / rate : null;

    /// <returns>Null when nothing of it is known here.</returns>
    private RegionLinkView? Link(string from, string to, Dictionary<string, RegionFacts> facts, DateTimeOffset now)
    {
        var coordinator = facts.GetValueOrDefault(_regions.Options.Coordinator)?.Logs.GetValueOrDefault((from, to));
        var (sender, receiver) = (facts.GetValueOrDefault(from), facts.GetValueOrDefault(to));
        if (coordinator is null && receiver is null)
        {
            return null;
        }

        var status = _agents.Find(to)?.Status;
        var origin = status?.Origins.FirstOrDefault(item => item.Origin == from);
        var position = receiver?.Clock.GetValueOrDefault(from) ?? coordinator!.Position;
        var operations = Math.Max(0, (coordinator?.Received ?? origin?.Received ?? position) - position) + (sender?.QueueSize ?? 0);
        // The coordinator hears a little later than the region itself how far that is: no changes have no bytes.
        var bytes = operations == 0 ? 0 : (coordinator?.Bytes ?? origin?.LagBytes ?? 0) + (sender?.QueueBytes ?? 0);
        var oldest = Earlier(coordinator?.Oldest, sender?.Oldest);
        var seconds = operations == 0 || oldest is null ? 0 : Math.Max(0, (now - oldest.Value).TotalSeconds);
        var isCut = _agents.Gate.IsCut(from, to);

        // Only a working link shows that nothing is missing. A sender that replays its log has an unknown outbox.
        var isReplaying = sender is null && _regions.Find(from) is not null;
        var isUnknown = operations > 0 ? oldest is null : isCut || isReplaying || IsSilent(from) || IsSilent(to);
        return new RegionLinkView(
            From: from,
            To: to,
            State: isCut ? RegionLinkStates.Cut
                : IsDown(from) || IsDown(to) ? RegionLinkStates.Down
                : seconds > BehindSeconds ? RegionLinkStates.Behind
                : RegionLinkStates.Up,
            Cut: isCut,
            Position: position,
            LagOperations: operations,
            LagBytes: bytes,
            LagSeconds: seconds,
            Lag: origin?.Lag is { } lag ? new LagPartsView(lag.QueueMs, lag.NetworkMs, lag.ApplyMs) : null,
            EventsPerSecond: origin?.EventsPerSecond ?? 0)
        {
            IsAtLeast = isUnknown,
        };
    }

    /// <summary>
    /// A coordinator that has just started has not heard from a region that is down, so that has no phase.
    /// </summary>
    private bool IsSilent(string region) =>
        IsDown(region) || (IsCoordinator && PhaseOf(region) is null && _elsewhere.Of(region) is null);

    private bool IsDown(string region) => PhaseOf(region) == RegionPhases.Disconnected;

    /// <summary>A region that has never connected to this coordinator is down if its gateway fails too.</summary>
    private string? PhaseOf(string region)
    {
        var phase = _agents.PhaseOf(region);
        if (phase is null && IsCoordinator && _elsewhere.IsUnreachable(region))
        {
            return RegionPhases.Disconnected;
        }

        return phase;
    }

    /// <summary>The clock of a region in another process, as far as the coordinator knows it: what it has acknowledged, and handed over itself.</summary>
    private static Dictionary<string, long> ClockOf(string region, RegionFacts? coordinator)
    {
        var clock = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var ((from, to), log) in coordinator?.Logs ?? new Dictionary<(string From, string To), LogFacts>())
        {
            if (to == region)
            {
                clock[from] = log.Position;
            }
            else if (from == region)
            {
                clock[from] = log.Received;
            }
        }

        return clock;
    }

    /// <summary>How fast a counter grew between two looks that are at least a second apart.</summary>
    private sealed record WriteRate(long Count, DateTimeOffset At, double PerSecond)
    {
        public static WriteRate After(WriteRate? last, long count, DateTimeOffset now) =>
            last is null ? new WriteRate(count, now, 0)
            : now - last.At < TimeSpan.FromSeconds(1) ? last
            : new WriteRate(count, now, (count - last.Count) / (now - last.At).TotalSeconds);
    }

    private static DateTimeOffset? Earlier(DateTimeOffset? left, DateTimeOffset? right) => left is null || right < left ? right ?? left : left;
}
