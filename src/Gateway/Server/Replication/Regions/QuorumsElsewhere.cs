using System.Collections.Concurrent;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Replication.Regions;

/// <summary>Asks the gateways of the regions that other processes serve how their clusters are.</summary>
internal sealed class QuorumsElsewhere(RegionsOptions options, RegionsElsewhere elsewhere, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, RegionQuorumView?> _known = new(StringComparer.Ordinal);

    /// <returns>Null while the region does not answer.</returns>
    public RegionQuorumView? Of(string region) => _known.GetValueOrDefault(region);

    /// <summary>Whether the last request to the region failed. False for a region that is not asked.</summary>
    public bool IsUnreachable(string region) => _known.TryGetValue(region, out var quorum) && quorum is null;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(options.Peers.Keys.Select(region => FollowAsync(region, stoppingToken)));

    private async Task FollowAsync(string region, CancellationToken cancel)
    {
        var request = new DefaultHttpContext().Request;
        (request.Method, request.Protocol, request.Path) = (HttpMethods.Get, "HTTP/2", Routes.Regions);
        using var timer = new PeriodicTimer(Interval, time.OnSharedTicks());
        do
        {
            try
            {
                var answer = await elsewhere.AskAsync(region, request, Interval, cancel);
                var view = answer.Status == StatusCodes.Status200OK ? JsonSerializer.Deserialize<RegionsView>(answer.Body.Span, ContractJson.Options) : null;
                _known[region] = view?.Regions.FirstOrDefault(each => each.Id == region)?.Quorum;
            }
            catch (RefusedRequestException)
            {
                _known[region] = null;
            }
        }
        while (await timer.WaitForNextTickAsync(cancel));
    }
}
