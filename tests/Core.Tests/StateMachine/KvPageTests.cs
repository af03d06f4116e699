using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Quotas;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>Keys and past revisions are packed into pages that change in place. These tests use enough keys to split and remove pages.</summary>
public sealed class KvPageTests
{
    // UTF-8 and UTF-16 disagree on the order of the last two.
    private static readonly string[] Letters = ["\0", "/", "a", "é", "\ud7ff", "🙂", "\ue000"];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Category", "Slow")]
    public void Table_RandomWritesOfThousandsOfKeys_EqualsSortedDictionary(int seed)
    {
        var (random, replica) = (new Random(seed), new Replica());
        var model = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var frozen = new List<(FrozenState State, string Hash)>();
        for (var round = 0; round < 24; round++)
        {
            var commands = new List<Command>();
            var doomed = round % 6 == 5 ? Letters[random.Next(Letters.Length)] : "none";
            foreach (var key in model.Keys.Where(key => key.StartsWith(doomed, StringComparison.Ordinal) || random.Next(20) == 0).Take(600).ToList())
            {
                commands.Add(new KvDelete(key, null));
                model.Remove(key);
            }

            for (var i = 0; i < 300; i++)
            {
                var key = string.Concat(random.GetItems(Letters, random.Next(1, 6)));
                var value = new byte[random.Next(10) == 0 ? KvRecord.MaxInlineBytes + random.Next(2) : random.Next(40)];
                random.NextBytes(value);
                commands.Add(new KvPut(key, null, null, value));
                model[key] = Convert.ToHexString(value);
            }

            replica.Apply(new Batch(commands));
            var (kv, state, from) = (replica.State.Kv, replica.State.Freeze(), model.Keys.ElementAt(random.Next(model.Count)));
            frozen.Add((state, state.Hash()));
            Assert.Equal(model, kv.Range("").Select(item => KeyValuePair.Create(item.Key, Convert.ToHexString(item.Value.Span))));
            Assert.Equal(model.Keys.SkipWhile(key => key != from).Skip(1), kv.Range("", from).Select(item => item.Key));
            Assert.Equal(model.Keys.Count(key => key[0] == from[0]), kv.CountOf(from[..1]));
            Assert.All(Letters, prefix => Assert.Equal(
                model.Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal) && string.CompareOrdinal(key, from) > 0),
                kv.Range(prefix, from).Select(item => item.Key),
                StringComparer.Ordinal));
            Assert.DoesNotContain(model.Keys, key => kv.Get(key) is null);
            replica = round % 5 == 4 ? replica.Restarted() : replica;
            Assert.Equal(frozen[^1].Hash, replica.State.Freeze().Hash());
            Assert.Equal(model.Sum(pair => StateSize.Of(pair.Key) + (pair.Value.Length / 2)) + kv.HistoryBytes, replica.State.Kv.Size);
        }

        Assert.All(frozen, each => Assert.Equal(each.Hash, each.State.Hash()));
    }

    [Fact]
    public void Get_KeyOverwrittenAfterwards_KeepsTheValueThatWasRead()
    {
        var replica = new Replica();
        replica.Apply(new KvPut("key", null, null, "1"u8.ToArray()));
        var (item, revision) = (replica.State.Kv.Get("key")!, replica.State.Kv.History("key")[0]);

        replica.Apply(new KvPut("key", null, null, "2"u8.ToArray()));

        Assert.Equal("1"u8.ToArray(), item.Value.ToArray());
        Assert.Equal("1"u8.ToArray(), revision.Value.ToArray());
    }

    [Fact]
    public void Handles_KeysChangedAfterwards_KeepWhatWasListed()
    {
        var replica = new Replica();
        var keys = Enumerable.Range(0, 200).Select(i => $"k{i:000}").ToList();
        replica.Apply(new Batch([.. keys.Select(key => new KvPut(key, null, null, "1"u8.ToArray()))]));
        var listed = replica.State.Kv.Handles("k").ToList();

        replica.Apply(new Batch([.. keys.Select(key => new KvPut(key, null, null, "22"u8.ToArray()))]));
        replica.Apply(new Batch([.. keys.Select(key => new KvPut(key + "/", null, null, "3"u8.ToArray()))]));
        replica.Apply(new Batch([.. keys.Select(key => new KvDelete(key, null))]));

        Assert.Equal(keys, listed.Select(handle => handle.Key));
        Assert.All(listed, handle => Assert.Equal("1"u8.ToArray(), handle.ToItem().Value.ToArray()));
        Assert.Equal(keys.Select(key => key + "/"), replica.State.Kv.Range("").Select(item => item.Key));
    }

    [Fact]
    public void Handles_OfManyKeys_AllocateLessThanAnObjectForEach()
    {
        const int keys = 10_000;
        var replica = new Replica();
        foreach (var chunk in Enumerable.Range(0, keys).Chunk(1000))
        {
            replica.Apply(new Batch([.. chunk.Select(i => new KvPut($"k{i}", null, null, new byte[100]))]));
        }

        var before = GC.GetAllocatedBytesForCurrentThread();
        var bytes = replica.State.Kv.Handles("k").Sum(handle => handle.ValueLength);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 16 * keys);
        Assert.Equal(100 * keys, bytes);
    }

    [Fact]
    public void History_OneKeyWrittenOften_KeepsTheOlderRevisionOfAnother()
    {
        var replica = new Replica();
        replica.Apply(new KvPut("cold", null, null, "1"u8.ToArray()));
        replica.Apply(new KvPut("cold", null, null, "2"u8.ToArray()));
        for (var i = 0; i < 200; i++)
        {
            replica.Apply(new KvPut("hot", null, null, new[] { (byte)i }));
        }

        Assert.Equal("21", string.Concat(replica.State.Kv.History("cold").Select(revision => (char)revision.Value.Span[0])));

        replica.State.Kv.ShortenHistory(replica.State.Kv.HistoryBytes - 1);

        Assert.Single(replica.State.Kv.History("cold"));
        Assert.Equal((2, KvTable.KeptRevisions), (replica.State.Kv.ForgottenThrough, replica.State.Kv.History("hot").Count));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void History_WhilePagesAreEvicted_KeepsRevisionsAndFrozenStates()
    {
        const int keys = 200;
        var (replica, frozen) = (new Replica(), new List<(FrozenState State, string Hash)>());
        for (var round = 0; round < 40; round++)
        {
            replica.Apply(new Batch([.. Enumerable.Range(0, keys).Select(i => new KvPut($"k{i}", null, null, Value(round, i)))]));
            replica.State.Kv.ShortenHistory(3 * keys * (KvRevision.Overhead + 20));
            if (round % 10 == 9)
            {
                var state = replica.State.Freeze();
                frozen.Add((state, state.Hash()));
            }

            var kept = Enumerable.Range(0, Math.Min(round + 1, 4)).Select(age => round - age).ToList();
            Assert.All(Enumerable.Range(0, keys), i =>
                Assert.Equal(kept.Select(each => Value(each, i)), replica.State.Kv.History($"k{i}").Select(revision => revision.Value.ToArray())));
        }

        Assert.All(frozen, each => Assert.Equal(each.Hash, each.State.Hash()));

        static byte[] Value(int round, int key) => [(byte)round, .. Enumerable.Repeat((byte)key, 19)];
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Category", "Slow")]
    public void Overwrite_WithOverlappingViews_ChangesNoOpenViewOrHandle(int seed)
    {
        var (random, replica, reference) = (new Random(seed), new Replica(), new Replica());
        var open = new List<(FrozenState State, string Hash)>();
        var listed = new List<(KvHandle Handle, byte Value)>();
        for (var round = 0; round < 120; round++)
        {
            OverwriteAll(replica, round);
            OverwriteAll(reference, round);
            Assert.All(open, each => Assert.Equal(each.Hash, each.State.Hash()));
            listed.AddRange(replica.State.Kv.Handles("k1").Take(round % 7 == 0 ? 1 : 0).Select(handle => (handle, (byte)round)));
            open.RemoveAll(_ => random.Next(4) > 0);
            if (random.Next(4) > 0)
            {
                var state = replica.State.Freeze();
                open.Add((state, state.Hash()));
            }
        }

        Assert.All(listed, each => Assert.Equal(each.Value, each.Handle.ToItem().Value.Span[0]));
        Assert.Equal(reference.State.Freeze().Hash(), replica.State.Freeze().Hash());
    }

    [Fact]
    public void Trim_AfterScatteredInserts_ReleasesRoomAndKeepsTheKeys()
    {
        const int keys = 1000;
        var replica = new Replica();
        replica.Apply(new Batch([.. Enumerable.Range(0, keys).Select(i => new KvPut($"k{i * 397 % keys:000}", null, null, new byte[100]))]));
        var before = GC.GetAllocatedBytesForCurrentThread();

        replica.State.Kv.Trim();

        // The copies have exactly the size of the records, which is less than 130 bytes each.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 50 * keys, 130 * keys);
        replica.Apply(new KvPut("k500/", null, null, new byte[100]));
        Assert.Equal(Enumerable.Repeat(100, keys + 1), replica.State.Kv.Range("").Select(item => item.Value.Length));
    }

    [Fact]
    public void Batch_ThatReachesTheQuota_IsAppliedOnlyAsFarAsItFits()
    {
        var replica = new Replica();
        replica.Apply(new FormatRaise(FormatTable.Newest));
        replica.Apply(new QuotaSet(replica.State.Bytes + (3 * KvTable.SizeOf("k0", new byte[1000])) + 900));

        var batch = replica.Apply(new Batch([.. Enumerable.Range(0, 4).Select(i => new KvPut($"k{i}", null, null, new byte[1000]))]));

        var results = Assert.IsType<CommandResult.Batched>(batch).Results;
        Assert.All(results.Take(3), result => Assert.IsType<CommandResult.KvWritten>(result));
        Assert.IsType<CommandResult.QuotaExceeded>(results[3]);
    }

    private static void OverwriteAll(Replica replica, int round)
    {
        var value = Enumerable.Repeat((byte)round, 500).ToArray();
        replica.Apply(new Batch([.. Enumerable.Range(0, 200).Select(i => new KvPut($"k{i}", null, null, value))]));
        replica.State.Kv.ShortenHistory(3 * 200 * (KvRevision.Overhead + 500));
    }
}
