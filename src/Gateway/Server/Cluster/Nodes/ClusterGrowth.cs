using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>Makes a cluster of what began as a single node, by the same membership changes that an operator would ask for. A node that was removed stays so.</summary>
internal sealed class ClusterGrowth(Region region, Members members) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        for (var number = 2; region is { Options.Grows: true, Embedded.BeganAlone: true } && number <= region.Options.EmbeddedNodes; number++)
        {
            while (!await TryAddAsync($"n{number}", stoppingToken))
            {
                await Task.Delay(TimeSpan.FromSeconds(1), stoppingToken);
            }
        }
    }

    private async Task<bool> TryAddAsync(string id, CancellationToken cancel)
    {
        try
        {
            return await region.Cluster.ReadAsync(state => state.Nodes.All().Any(node => node.Id == id), cancel)
                || await members.AddAsync(id, address: null, region.Id, voter: true, WriteOptions.None, cancel) is CommandResult.Done;
        }
        catch (Exception error) when (ApiProblems.Of(error) is not null)
        {
            return false;
        }
    }
}
