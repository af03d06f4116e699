using System.Globalization;

namespace Quorate.Gateway.Tests.Regions.Model;

/// <summary>
/// No acknowledged write is lost, whatever the regions and their clients do. <c>SYNC_SEEDS</c> sets the number of seeds.
/// </summary>
[Trait("Category", "Slow")]
public sealed class SyncModelTests
{
    private static readonly int Seeds = int.Parse(
        Environment.GetEnvironmentVariable("SYNC_SEEDS") ?? "150", CultureInfo.InvariantCulture);

    [Fact]
    public void Regions_Converge_KeepUnseenWrites_StoreWholeUploads_AndCanBeFollowed()
    {
        var counts = new Dictionary<string, int>();
        var failures = new List<string>();
        for (var seed = 0; seed < Seeds; seed++)
        {
            if (Record.Exception(() => new SyncModel(seed, counts).Play(steps: 50 + (seed % 10 * 50))) is { } failure)
            {
                failures.Add($"Seed {seed}: {failure}");
            }
        }

        Assert.True(failures.Count == 0, $"{failures.Count} of {Seeds} seeds failed.\n{string.Join('\n', failures.Take(6))}");
        string[] played =
            ["ConflictSettled", "DocumentMoved", "CollectionDropped", "DeletionGuardMoved", "UploadCompleted", "UploadRefused"];
        Assert.All(played, outcome => Assert.InRange(counts.GetValueOrDefault(outcome), 20, int.MaxValue));
    }
}
