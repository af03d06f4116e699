using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Node.Blobs;
using Quorate.Node.Hosting;
using Quorate.Node.Tests.Golden;

namespace Quorate.Node.Tests.Blobs;

public sealed class LosingBlobTests
{
    [Fact]
    public async Task NodeWithAnEmptyDisk_FetchesTheLosingVersions_ThatItsRegionWrote()
    {
        using var data = new TempDirectory();
        GoldenData.Unpack("0.1", "regions", data.Path);
        var fetched = 0;
        foreach (var region in (string[])["eu", "us"])
        {
            var (state, _) = GoldenData.Open(data.Sub($"{region}/n1"));
            var peer = new ChunkStore(data.Sub($"{region}/n1/chunks"));
            var empty = new ChunkStore(data.Sub($"{region}/n2/chunks"));
            var losing = state.Blobs.Losers.SelectMany(loser => loser.Content.Chunks.All()).Where(peer.Has).ToList();
            var keeper = new ChunkKeeper(
                "n2", empty, new FixedState(state), new BlobOptions(), () => [new Peer(peer)], NullLogger.Instance);
            using var stop = new CancellationTokenSource();

            var running = keeper.RunAsync(stop.Token);

            await Eventually.HoldsAsync(() => losing.TrueForAll(empty.Has));
            await stop.CancelAsync();
            await running;
            fetched += losing.Count;
        }

        Assert.NotEqual(0, fetched);
    }

    private sealed class FixedState(ClusterState state) : IStateReader
    {
        public T ReadState<T>(Func<ClusterState, T> query) => query(state);
    }

    private sealed class Peer(ChunkStore store) : IChunkSource
    {
        public string Name => "n1";

        public Task<bool[]> HasAsync(IReadOnlyList<Digest> chunks, CancellationToken cancel) =>
            Task.FromResult<bool[]>([.. chunks.Select(store.Has)]);

        public Task<int?> FetchAsync(Digest chunk, Memory<byte> buffer, CancellationToken cancel) =>
            Task.FromResult(store.Read(chunk, buffer.Span));
    }
}
