using System.Diagnostics.Metrics;
using Quorate.Core.StateMachine.Elections;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Primitives.Elections;

/// <summary>Whether each client election has a leader.</summary>
internal sealed class ElectionMeter(ClusterClient cluster, TimeProvider time) : IObjectInstruments
{
    public const string HasLeader = "quorate_election_has_leader";

    private const string Label = "election";
    private const int MaxTracked = 100;

    private readonly ThrottledScan<List<ElectionState>> _scan = new(Ranking(cluster), time);

    /// <summary>Ended elections must not use up the places of those that have a leader.</summary>
    private readonly Derived<List<ElectionState>, List<ElectionState>> _tracked = new(all =>
    [
        .. all.Where(item => item.Leader is not null).Take(MaxTracked),
        .. all.Where(item => item.Leader is null).Take(MaxTracked),
    ]);

    /// <summary>The elections whose last term ended most recently are tracked, so that a new vacancy has a series.</summary>
    public IEnumerable<ObjectMetric> Metrics =>
    [
        new(
            HasLeader,
            "1 if a client election has a leader, otherwise 0.",
            [Label],
            () => Tracked().Select(Measure),
            _ => All().Select(Measure)),
    ];

    public IEnumerable<ElectionState> All() => _scan.Read();

    public void Register(GatedMeter meter)
    {
        Metrics.Single().Register(meter);
        meter.CreateObservableGauge(
            "quorate_elections_untracked",
            () => Math.Max(0, All().Count() - Tracked().Count),
            description: "Elections that have no series in /metrics and no history. Alert rules still cover them.");
    }

    private static Func<List<ElectionState>> Ranking(ClusterClient cluster)
    {
        var elections = new StateIndex<ElectionState, ElectionState>(cluster, ObjectTables.Elections, item => item.Name);
        var ranked = new Derived<SortedByName<ElectionState>, List<ElectionState>>(
            all => [.. all.Values.OrderByDescending(item => item.Past is [.., var last] ? last.To.UnixMs : 0)]);
        return () => ranked.Of(elections.Read((item, _) => item));
    }

    private List<ElectionState> Tracked() => _tracked.Of(_scan.Read());

    private static Measurement<double> Measure(ElectionState item) => new(item.Leader is null ? 0 : 1, new KeyValuePair<string, object?>(Label, item.Name));
}
