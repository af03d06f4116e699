using System.Diagnostics.Metrics;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>The instruments of links to other clusters. A closed link has no series, and neither has an unknown value.</summary>
internal sealed class ClusterLinkMeter(TimeProvider time, IConsortium? consortium = null) : IInstruments
{
    public void Register(GatedMeter meter)
    {
        Gauge("quorate_link_lag_seconds", link => link.LagMs / 1000.0, "Age of the link's oldest outgoing message or transfer. Absent while unknown.");
        Gauge("quorate_link_waiting", link => link.Backlog + link.Sent - link.Settled, "Outgoing messages and transfers that are not yet acknowledged.");
        Gauge(
            "quorate_link_trust_remaining_seconds", link => Math.Max((link.TrustedUntil - time.GetUtcNow()).TotalSeconds, 0),
            "Time until the link expires, unless a proof arrives.");
        Gauge("quorate_link_frozen", link => link.Conflict is null ? 0 : 1, "1 while conflicting headers have frozen the link.");

        void Gauge(string name, Func<ClusterLinkView, double?> value, string description) => meter.CreateObservableGauge<double>(
            name, () => Read(value), description: description);
    }

    private IEnumerable<Measurement<double>> Read(Func<ClusterLinkView, double?> value) =>
        from link in consortium?.LinksAt(time.GetUtcNow()) ?? []
        where link.State != ClusterLinkStates.Closed
        select Estimate.Of(value(link)).ToMeasurement(new KeyValuePair<string, object?>("link", link.Name));
}
