using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;
using Quorate.Gateway.Tests.Systems;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>What the gateways store in the cluster about the readers of their systems.</summary>
internal sealed class SimulatedStore
{
    /// <summary>By system.</summary>
    public Dictionary<string, Observations<ReaderStall>> Stalls { get; } = [];
}

/// <summary>Polls as a <see cref="SystemWatch"/> does, and shares stalls as a gateway does.</summary>
internal sealed class SimulatedPoller
{
    private readonly string _name;
    private readonly Func<DateTimeOffset, Reading?> _read;
    private readonly SimulatedStore _store;
    private DateTimeOffset _dueAt;
    private int _failures;
    private int _revision;

    /// <param name="read">Returns null while the system is unreachable.</param>
    public SimulatedPoller(string name, Func<DateTimeOffset, Reading?> read, SimulatedStore store)
    {
        _name = name;
        _read = read;
        _store = store;
        Picture = Polls.Unread(name);
        Tracker.Stalls.Stored = () => store.Stalls.GetValueOrDefault(name);
    }

    /// <param name="observe">Returns the observations of a poll, or null while the system is unreachable.</param>
    public SimulatedPoller(string name, Func<IEnumerable<object>?> observe, SimulatedStore store)
        : this(name, now => observe() is { } observations ? Polls.ReadingOf(now, [.. observations]) : null, store)
    {
    }

    public SystemTracker Tracker { get; } = new();

    public Func<ObjectSettings> Settings { get; init; } = () => ObjectSettings.Default;

    public SystemPicture Picture { get; private set; }

    public bool IsViewed { get; init; }

    /// <summary>Whether a poll that is due at the first time can take place at the second.</summary>
    public Func<DateTimeOffset, DateTimeOffset, bool> CanPoll { get; init; } = (dueAt, now) => now >= dueAt;

    /// <summary>Returns the system's option <c>dormant</c>.</summary>
    public Func<TimeSpan?> Dormant { get; init; } = () => null;

    /// <param name="revision">Changes with each edit of the system, which then has no rows for a moment.</param>
    public SystemPicture Read(DateTimeOffset now, int revision = 0)
    {
        if (revision != _revision && Picture.View.ReadAt is not null)
        {
            Picture = Polls.Unread(_name) with { View = Picture.View with { Freshness = SystemFreshness.Connecting, ReadAt = null, Gaps = [] } };
            _dueAt = now.AddSeconds(1);
        }

        _revision = revision;
        if (CanPoll(_dueAt, now))
        {
            var polledAt = Poll(now);
            var hasJobs = Picture.JobQueues.Count > 0;
            _dueAt = polledAt + PollPause.Of(IsViewed, busy: default, _failures, hasJobs, Picture.HasFreshFailures());
        }

        return Picture;
    }

    /// <returns>When the poll began.</returns>
    private DateTimeOffset Poll(DateTimeOffset now)
    {
        var view = Picture.View with { DormantAfterMs = (long?)Dormant()?.TotalMilliseconds };
        if (_read(now) is not { } reading)
        {
            _failures++;
            Tracker.Interrupt();
            Picture = Picture with { View = view with { Freshness = SystemFreshness.Down, Gaps = [new("PING", "Refused.")] } };
            return now;
        }

        _failures = 0;
        reading.Settings = Settings();
        Picture = (Picture with { View = view }).After(reading, Tracker.Assess(reading));
        _store.Stalls[_name] = Tracker.Stalls.Take()!.After;
        return reading.At;
    }
}
