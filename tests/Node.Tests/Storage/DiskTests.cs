using Quorate.Node.Blobs;
using Quorate.Node.Storage;

namespace Quorate.Node.Tests.Storage;

public sealed class DiskTests : IDisposable
{
    private readonly TempDirectory _folder = new();
    private readonly string _path;

    public DiskTests()
    {
        _path = _folder.Sub("data/file");
        Disk.CreateDirectory(_folder.Sub("data"));
        DurableFile.Replace(_path, "old"u8);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void OpenFile_CanBeReopenedRenamedAndDeleted()
    {
        using var writer = Disk.Open(_path, FileMode.Open, FileAccess.ReadWrite);
        using var reader = new StreamReader(Disk.OpenRead(_path));

        Disk.Move(_path, _path + ".moved");
        Disk.Delete(_path + ".moved");

        Assert.Equal("old", reader.ReadToEnd());
    }

    [Fact]
    public void Handle_OutlivesItsStream()
    {
        using var handle = Disk.OpenHandle(_path, FileMode.Open, FileAccess.Read);

        GC.Collect();
        GC.WaitForPendingFinalizers();

        Assert.Equal(3, RandomAccess.Read(handle, new byte[4], 0));
    }

    [Fact]
    public void TestDisk_RefusesWhatWindowsRefuses()
    {
        var disk = FileCalls.Current;
        DurableFile.Replace(_folder.Sub("other"), "new"u8);
        using (StrictDisk.Hold(_path, FileShare.Read))
        {
            Assert.Throws<IOException>(() => disk.Open(_path, new() { Access = FileAccess.Write }, isPrivate: true));
            Assert.Throws<IOException>(() => disk.Move(_path, _folder.Sub("moved"), overwrite: true));
            Assert.Throws<IOException>(() => disk.Delete(_path));
        }

        using var shared = Disk.OpenRead(_path);
        Assert.Throws<IOException>(() => disk.Move(_folder.Sub("other"), _path, overwrite: true));
        Assert.Throws<IOException>(() => disk.MoveDirectory(_folder.Sub("data"), _folder.Sub("moved")));
        Assert.Throws<IOException>(() => disk.DeleteDirectory(_folder.Sub("data")));
    }

    [Fact]
    public async Task Replace_WhileAScannerHasTheFile_WaitsForIt()
    {
        using var scanner = StrictDisk.Hold(_path);
        var replacing = Task.Run(() => DurableFile.Replace(_path, "new"u8));
        Eventually.True(() => StrictDisk.Refused.Contains(Path.GetFullPath(_path)), "the first attempt is refused");

        scanner.Close();

        await replacing;
        Assert.Equal("new", File.ReadAllText(_path));
    }

    [Fact]
    public void Replace_WhoseSyncFails_KeepsTheOldFile()
    {
        StrictDisk.FailingSyncs.Enqueue(_folder.Path);

        Assert.Throws<IOException>(() => DurableFile.Replace(_path, "new"u8));

        Assert.Equal("old", File.ReadAllText(_path));
    }

    [Fact]
    public void Renewal_WhoseKeyCannotBeSynced_KeepsTheOldCertificate()
    {
        var own = Path.Combine(_folder.Path, "n1");
        Renew();
        var old = File.ReadAllText(Path.Combine(own, "tls.crt"));
        StrictDisk.FailingSyncs.Enqueue(Path.Combine(own, "tls.key.tmp"));

        Assert.Throws<IOException>(Renew);

        Assert.Equal(old, File.ReadAllText(Path.Combine(own, "tls.crt")));

        void Renew() => Node.Commands.CertsCommand.Run(_folder.Path, 1, [new(Role: "node", Id: "n1")], TextWriter.Null);
    }

    [Fact]
    public void ChunkStore_WhoseFirstWriteFailed_RecoversWithTheDisk()
    {
        var store = new Node.Blobs.ChunkStore(_path);
        Assert.ThrowsAny<Exception>(() => store.Store(default, "chunk"u8));

        File.Delete(_path);
        store.Store(default, "chunk"u8);

        Assert.True(store.Has(default));
    }

    /// <summary>The kernel rejects the sync of a device. The framework's methods return normally.</summary>
    [LinuxFact(Needs.SpecialFiles)]
    public void Sync_ThatTheKernelRejects_Throws()
    {
        using var device = Disk.Open("/dev/null", FileMode.Open, FileAccess.Write);

        Assert.Contains("fsync of /dev/null", Assert.Throws<IOException>(() => Disk.Sync(device)).Message);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Chunk_ThatAScannerHasLocked_IsNotCorrupt()
    {
        var store = new ChunkStore(_folder.Sub("chunks"));
        var digest = ChunkStore.DigestOf("content"u8);
        store.Store(digest, "content"u8);
        var file = Directory.GetFiles(_folder.Sub("chunks"), "*", SearchOption.AllDirectories).Single();

        using (StrictDisk.Hold(file, FileShare.None))
        {
            Assert.Null(store.Read(digest, new byte[16]));
        }

        Assert.Equal(7, store.Read(digest, new byte[16]));
    }
}
