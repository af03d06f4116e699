using Quorate.Gateway.Adapters;
using Quorate.Gateway.Systems;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Judges the stalls and the trend of one reader, as a poll does.</summary>
internal sealed class PolledReader
{
    private readonly LagJudge _lag = new();
    private readonly SystemTrends _trends = new();

    public SystemLag Judge(SystemLag reader, DateTimeOffset at) =>
        (SystemLag)_trends.Observe(new Reading(at), _lag.Judge([reader], at))[0];
}
