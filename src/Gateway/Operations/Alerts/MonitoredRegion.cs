using Quorate.Gateway.Health;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Systems;

namespace Quorate.Gateway.Alerts;

/// <summary>The services of one region that the round and the incidents use.</summary>
internal sealed record MonitoredRegion(
    Region Region, HealthMonitor Health, AlertKeeper Keeper, AlertLedger Ledger, AlertSilences Silences, SystemSet Systems,
    AlertTimeline Timeline)
{
    public string Id => Region.Id;
}
