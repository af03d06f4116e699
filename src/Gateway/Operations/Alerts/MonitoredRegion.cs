using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Health;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>The services of one region that the round and the incidents use.</summary>
internal sealed record MonitoredRegion(
    Region Region, HealthMonitor Health, AlertKeeper Keeper, AlertLedger Ledger, AlertSilences Silences, SystemSet Systems,
    AlertTimeline Timeline)
{
    public string Id => Region.Id;
}
