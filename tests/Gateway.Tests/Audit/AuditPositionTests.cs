using Quorate.Server.Security.Audit;

namespace Quorate.Gateway.Tests.Audit;

public sealed class AuditPositionTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("audit-").FullName;
    private AuditLog _log;

    public AuditPositionTests()
    {
        _log = Open();
        _log.Append(new AuditLines(), At(7));
    }

    private string PositionFile => Path.Combine(_directory, "position.json");

    public void Dispose()
    {
        _log.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public void EntriesWithoutRecords_AreRememberedAfterACrash_WithoutGrowingTheLog()
    {
        var (position, log) = (new AuditPosition(_directory, [_log]), SharedFile.ReadAllBytes(LogFile()));
        position.Save(At(7));
        Assert.False(File.Exists(PositionFile));

        position.Save(At(8));
        position.Save(At(12));

        Assert.Equal(At(12), Restart());
        Assert.Equal(log, SharedFile.ReadAllBytes(LogFile()));
    }

    [Fact]
    public void Position_AfterACheckpointThatWasLost_IsIgnored()
    {
        var durable = SharedFile.ReadAllBytes(LogFile());
        _log.Append(new AuditLines(), At(9));
        new AuditPosition(_directory, [_log]).Save(At(12));

        SharedFile.WriteAllBytes(LogFile(), durable);

        Assert.Empty(Restart());
    }

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("{\"checkpoints\":[")]
    public void CorruptFile_IsIgnored_AndReplaced(string content)
    {
        File.WriteAllText(PositionFile, content.PadRight(content.Length * 100));
        Assert.Empty(Restart());

        new AuditPosition(_directory, [_log]).Save(At(8));

        Assert.Equal(At(8), Restart());
    }

    private static Dictionary<string, long> At(long index) => new() { ["c"] = index };

    private AuditLog Open() => new(Path.Combine(_directory, "writes"), 1 << 30);

    private string LogFile() => Directory.GetFiles(Path.Combine(_directory, "writes")).Single();

    private Dictionary<string, long> Restart()
    {
        _log.Dispose();
        _log = Open();
        return new(new AuditPosition(_directory, [_log]).Load());
    }
}
