using System.Diagnostics.Metrics;
using Quorate.Core.StateMachine.Elections;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Primitives.Elections;

/// <summary>Whether each client election has a leader.</summary>
internal sealed class ElectionMeter(ClusterClient cluster, TimeProvider time) : IObjectInstruments
{
    public const string HasLeader = "quorate_election_has_leader";

    private const string Label = "election";
    private const int MaxTracked = 100;

    private readonly ThrottledScan<List<ElectionState>> _scan = new(
        () =>
        [
            .. ObjectMetric.Scan(cluster, (state, after) => state.Elections.Range("", after), item => item.Name)
                .OrderByDescending(item => item.Past is [.., var last] ? last.To.UnixMs : 0),
        ],
        time);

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
            () => Math.Max(0, All().Count() - Tracked().Count()),
            description: "Elections that have no series in /metrics and no history. Alert rules still cover them.");
    }

    /// <summary>Ended elections must not use up the places of those that have a leader.</summary>
    private IEnumerable<ElectionState> Tracked()
    {
        var all = All();
        var led = all.Where(item => item.Leader is not null).Take(MaxTracked);
        return led.Concat(all.Where(item => item.Leader is null).Take(MaxTracked));
    }

    private static Measurement<double> Measure(ElectionState item) => new(item.Leader is null ? 0 : 1, new KeyValuePair<string, object?>(Label, item.Name));
}
