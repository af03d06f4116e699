using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Overview;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>The topics <c>open-incidents</c> and <c>open-incidents:REGION/SYSTEM</c>, with an optional view.</summary>
internal sealed class OpenIncidentTopics(
    OpenIncidentReader reader,
    RemoteOpenIncidents remote,
    IncidentStore store,
    SavedViewStore views,
    IReadOnlyList<MonitoredRegion> monitored,
    RegionSet regions,
    ChangeFeed feed,
    MonitoringFaults faults,
    TimeProvider time) : IRestrictedTopicFamily
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private List<object> _inputs = [];
    private ITimer? _timer;
    private int _subscribers;
    private long _version = time.GetUtcNow().ToUnixTimeMilliseconds();

    public string Prefix => Topics.OpenIncidents;

    public static OverviewFilter FilterOf(string? region, string? system) =>
        new(region is RegionSet.All ? null : region, system is RegionSet.All ? null : system);

    public bool Accepts(string parameter)
    {
        if (parameter is not [':', .. var scope] || scope.Split('/', 3) is not [var region, var system, ..])
        {
            return parameter.Length == 0;
        }

        return (region == RegionSet.All || regions.Options.All.Contains(region))
            && (system is RegionSet.All or SystemView.Own || SystemSet.IsName(system));
    }

    public ITopic Open(string name, string parameter) => Open(name, parameter, Rights.All);

    public ITopic Open(string name, string parameter, Rights rights)
    {
        var parts = parameter.Length == 0 ? [] : parameter[1..].Split('/', 3);
        var filter = FilterOf(parts.ElementAtOrDefault(0), parts.ElementAtOrDefault(1));
        Subscribe();
        return new Topic(name, this, Read);

        // A view that was deleted selects everything, so that it hides no incident.
        OpenIncidentsView Read()
        {
            var view = parts is [_, _, var saved] ? views.Find(saved) : null;
            return reader.Read(rights, filter with { View = view }, remote.Peek(rights, filter));
        }
    }

    private void Subscribe()
    {
        lock (_gate)
        {
            _subscribers++;
            if (_subscribers == 1)
            {
                _inputs = [];
                store.Changed += Publish;
                _timer = time.CreateTimer(_ => faults.Guard("open incidents", Compare), null, Interval, Interval);
            }
        }
    }

    private void Unsubscribe()
    {
        lock (_gate)
        {
            _subscribers--;
            if (_subscribers == 0)
            {
                store.Changed -= Publish;
                _timer?.Dispose();
            }
        }
    }

    /// <summary>Finds the changes that the store does not announce. Remote regions are polled.</summary>
    private void Compare()
    {
        List<object> inputs = [reader.IsLoading, views.All];
        foreach (var region in monitored)
        {
            inputs.Add(region.Ledger.Pending.Acknowledgements.Count);
            inputs.AddRange(reader.VerdictsOf(region).Select(verdict => (object)(verdict.Problem, verdict.Fires)));
        }

        if (remote.HasRegions || !inputs.SequenceEqual(_inputs))
        {
            _inputs = inputs;
            Publish();
        }
    }

    private void Publish()
    {
        lock (_gate)
        {
            Volatile.Write(ref _version, Math.Max(_version + 1, time.GetUtcNow().ToUnixTimeMilliseconds()));
        }

        feed.Changed.Beat();
    }

    private sealed class Topic(string name, OpenIncidentTopics family, Func<OpenIncidentsView> read)
        : ITopic, IDisposable
    {
        private bool _hasSnapshot;

        public string Name => name;

        public long Version => Volatile.Read(ref family._version);

        public TopicRead Snapshot()
        {
            _hasSnapshot = true;
            return new(Version, read(), IsDelta: false);
        }

        public TopicRead? Since(long version)
        {
            // The version does not advance without subscribers, so one that resumes cannot rely on it.
            if (!_hasSnapshot)
            {
                return Snapshot();
            }

            return version == Version ? null : Snapshot() with { IsDelta = true };
        }

        public void Dispose() => family.Unsubscribe();
    }
}
