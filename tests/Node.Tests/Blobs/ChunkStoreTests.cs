using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Node.Blobs;

namespace Quorate.Node.Tests.Blobs;

public sealed class ChunkStoreTests : IDisposable
{
    private readonly TempDirectory _directory = new();
    private readonly byte[] _buffer = new byte[BlobLimits.ChunkBytes];
    private readonly ChunkStore _store;

    public ChunkStoreTests() => _store = new ChunkStore(_directory.Path);

    [Theory]
    [InlineData(1)]
    [InlineData(1000)]
    [InlineData(BlobLimits.ChunkBytes)]
    public void Store_AnySize_IsReadBackAsItWas(int size)
    {
        var (digest, data) = Chunks.Random(size);
        _store.Store(digest, data);

        Assert.Equal(size, _store.Read(digest, _buffer));
        Assert.Equal(data, _buffer[..size]);
        Assert.True(new ChunkStore(_directory.Path).Has(digest));
    }

    [Fact]
    public void Store_TheSameFromManyThreads_IsThereOnce()
    {
        var chunks = Enumerable.Range(0, 6).Select(_ => Chunks.Random(5000)).ToList();

        Parallel.For(0, 60, i => _store.Store(chunks[i % 6].Digest, chunks[i % 6].Data));

        Assert.Equal(6, _store.All().Count());
        Assert.Equal((6, 6 * 5000), (_store.Chunks, _store.Bytes));
        Assert.Empty(Directory.EnumerateFiles(Path.Combine(_directory.Path, "tmp")));
    }

    [Fact]
    public void Read_AChunkWithAFlippedBit_IsNotAnsweredAndSetAside()
    {
        var (digest, data) = Chunks.Random(1000);
        var damaged = new List<Digest>();
        _store.FoundDamaged += damaged.Add;
        _store.Store(digest, data);
        Chunks.FlipBit(Chunks.FileOf(_directory.Path, digest));

        Assert.Null(_store.Read(digest, _buffer));

        Assert.Equal([digest], damaged);
        Assert.Equal((1, 0), (_store.Corrupt, _store.Repaired));
        Assert.False(_store.Has(digest));
        Assert.True(File.Exists(Chunks.FileOf(_directory.Path, digest) + ".damaged"));
    }

    [Theory]
    [InlineData(999)]
    [InlineData(1001)]
    [InlineData(0)]
    public void Read_AChunkOfAnotherLength_IsNotAnswered(int length)
    {
        var (digest, data) = Chunks.Random(1000);
        _store.Store(digest, data);
        using (var file = File.OpenWrite(Chunks.FileOf(_directory.Path, digest)))
        {
            file.SetLength(length);
        }

        Assert.Null(_store.Read(digest, _buffer));
        Assert.Equal(1, _store.Corrupt);
    }

    [Fact]
    public void Store_InPlaceOfADamagedOne_Repairs()
    {
        var (digest, data) = Chunks.Random(1000);
        _store.Store(digest, data);
        Chunks.FlipBit(Chunks.FileOf(_directory.Path, digest));
        _store.Read(digest, _buffer);

        _store.Store(digest, data);

        Assert.Equal(1000, _store.Read(digest, _buffer));
        Assert.Equal((1, 1), (_store.Corrupt, _store.Repaired));
        Assert.False(File.Exists(Chunks.FileOf(_directory.Path, digest) + ".damaged"));
    }

    [Fact]
    public async Task Read_OfADamagedChunkThatIsRepairedMeanwhile_KeepsTheGoodCopy()
    {
        var (digest, data) = Chunks.Random(1000);
        var file = Chunks.FileOf(_directory.Path, digest);
        _store.Store(digest, data);
        Chunks.FlipBit(file);
        var damaged = await File.ReadAllBytesAsync(file);
        var lateBuffer = new byte[BlobLimits.ChunkBytes];
        Task<int?> lateRead;

        // The lock stops the late reader between its read and its next step. This thread can enter the lock again.
        lock (_store.StripeOf(digest))
        {
            lateRead = Task.Run(() => _store.Read(digest, lateBuffer));
            Eventually.True(() => lateBuffer.AsSpan().StartsWith(damaged), "the late reader has the damaged content");
            Assert.Null(_store.Read(digest, _buffer));
            _store.Store(digest, data);
        }

        var length = await lateRead;
        Assert.True(_store.Has(digest), "The late reader set the good copy aside.");
        Assert.Equal(data, lateBuffer[..length!.Value]);
        Assert.Equal((1, 1), (_store.Corrupt, _store.Repaired));
    }

    [LinuxFact(Needs.UnixFiles)]
    public async Task Store_ThatFails_KeepsTheCopyThatAnotherThreadStored()
    {
        await Eventually.HoldsAsync(async () =>
        {
            var (digest, data) = Chunks.Random();
            var failing = Task.Run(() => _store.Store(digest, data));
            Eventually.True(() => failing.IsCompleted || TemporaryFiles().Length > 0, "the first write has begun");
            if (!TryOvertake(digest, data))
            {
                await failing;
                return false;
            }

            await Assert.ThrowsAnyAsync<IOException>(() => failing);
            Assert.Equal(data.Length, _store.Read(digest, _buffer));
            return true;
        });
    }

    [Fact]
    public async Task Store_AfterAFasterWriter_NeedsNoDirectorySync()
    {
        var syncs = 0;
        var store = new ChunkStore(_directory.Path) { SyncDirectory = _ => FailIf(++syncs > 1) };
        await Eventually.HoldsAsync(async () =>
        {
            syncs = 0;
            var (digest, data) = Chunks.Random();
            var slow = Task.Run(() => store.Store(digest, data));
            Eventually.True(() => slow.IsCompleted || TemporaryFiles().Length > 0, "the slow write has begun");
            bool overtakes;
            lock (store.StripeOf(digest))
            {
                overtakes = !store.Has(digest);
                if (overtakes)
                {
                    store.Store(digest, data);
                }
            }

            await slow;
            Assert.True(store.Has(digest));
            return overtakes;
        });
    }

    /// <summary>The second writer runs during the first one's sync.</summary>
    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, true, false)]
    public void Store_WithAFailingDirectorySync_KeepsTheChunkOnlyIfAcknowledged(
        bool firstFails, bool secondFails, bool isKept)
    {
        var (digest, data) = Chunks.Random(1000);
        var syncs = 0;
        ChunkStore? store = null;
        store = new ChunkStore(_directory.Path) { SyncDirectory = Sync };

        Assert.Throws<IOException>(() => store.Store(digest, data));

        Assert.Equal(isKept, store.Has(digest));

        void Sync(string directory)
        {
            syncs++;
            if (syncs > 1)
            {
                FailIf(secondFails);
                return;
            }

            Assert.Equal(secondFails, Record.Exception(() => store!.Store(digest, data)) is IOException);
            FailIf(firstFails);
        }
    }

    [Fact]
    public void Read_AChunkThatIsNotThere_IsNoDamage()
    {
        Assert.Null(_store.Read(Chunks.Random(10).Digest, _buffer));
        Assert.Equal(0, _store.Corrupt);
    }

    [Fact]
    public void Open_AfterACrashInTheMiddleOfWriting_ForgetsWhatWasHalf()
    {
        var (digest, data) = Chunks.Random(1000);
        _store.Store(digest, data);
        var half = Path.Combine(_directory.Path, "tmp", "7");
        File.WriteAllBytes(half, data[..500]);

        var reopened = new ChunkStore(_directory.Path);

        Assert.False(File.Exists(half));
        Assert.Equal([digest], reopened.All().Select(item => item.Chunk));
    }

    [Fact]
    public void Collect_AChunkThatSomebodyAskedForSince_Stays()
    {
        var (digest, data) = Chunks.Random(1000);
        _store.Store(digest, data);
        File.SetLastWriteTimeUtc(Chunks.FileOf(_directory.Path, digest), DateTime.UtcNow.AddHours(-2));
        var needed = Assert.Single(_store.All()).Needed;
        Assert.True(_store.Touch(digest));
        Assert.False(_store.Collect(digest, needed));

        Assert.True(_store.Collect(digest, Assert.Single(_store.All()).Needed));

        Assert.False(_store.Has(digest));
        Assert.Equal((0, 0, 1), (_store.Chunks, _store.Bytes, _store.Collected));
    }

    public void Dispose() => _directory.Dispose();

    private static void FailIf(bool fails)
    {
        if (fails)
        {
            throw new IOException("fsync: Input/output error.");
        }
    }

    /// <summary>Makes the write in progress fail at its rename, and stores the same chunk before it.</summary>
    /// <returns>False if that write has already renamed its file.</returns>
    private bool TryOvertake(Digest digest, byte[] data)
    {
        lock (_store.StripeOf(digest))
        {
            if (TemporaryFiles() is not [var temporary])
            {
                return false;
            }

            File.Delete(temporary);
            _store.Store(digest, data);
            return true;
        }
    }

    private string[] TemporaryFiles()
    {
        var directory = Directory.CreateDirectory(Path.Combine(_directory.Path, "tmp"));
        return Directory.GetFiles(directory.FullName);
    }
}
