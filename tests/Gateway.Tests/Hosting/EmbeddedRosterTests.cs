using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Hosting;

/// <summary>Nodes may have any name, also one that the gateway uses for itself in the same directory.</summary>
public sealed class EmbeddedRosterTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-test-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("keys")]
    [InlineData("Keys")]
    [InlineData("followers")]
    [InlineData("founders")]
    [InlineData("left-n1")]
    public void Leave_NodeWithANameOfOurs_TakesNothingOfOursWithIt(string id)
    {
        var roster = EmbeddedRoster.Open(_directory, 1);
        Write("keys/key-1.xml", "followers/reader-1/log/1.wal", "left-n1/log/1.wal");
        Write(Path.Combine(roster.DirectoryOf(id), "log", "1.wal"));
        Assert.Contains(id, EmbeddedRoster.Open(_directory, 1).Nodes);

        roster.Leave(id);

        Assert.All(["keys/key-1.xml", "followers/reader-1/log/1.wal", "left-n1/log/1.wal"], file => Assert.True(File.Exists(Path.Combine(_directory, file)), file));
        Assert.DoesNotContain(id, EmbeddedRoster.Open(_directory, 1).Nodes);
    }

    [Fact]
    public void Open_NodeThatSharedTheDirectoryOfTheKeys_KeepsItsDataApartFromThem()
    {
        EmbeddedRoster.Open(_directory, 1);
        Write("keys/key-1.xml", "keys/log/1.wal", "keys/snapshots/1.snapshot", "n2/log/1.wal");

        var roster = EmbeddedRoster.Open(_directory, 1);

        Assert.Equal(["keys", "n1", "n2"], roster.Nodes);
        Assert.True(File.Exists(Path.Combine(roster.DirectoryOf("keys"), "log", "1.wal")));
        Assert.True(File.Exists(Path.Combine(roster.DirectoryOf("keys"), "snapshots", "1.snapshot")));
        Assert.Equal([Path.Combine(_directory, "keys", "key-1.xml")], Directory.EnumerateFileSystemEntries(Path.Combine(_directory, "keys")));
        Assert.Equal(Path.Combine(_directory, "n2"), roster.DirectoryOf("n2"));
    }

    [Fact]
    public void Leave_NodeThatCameBack_CanLeaveAgainAndIsThereMeanwhile()
    {
        var roster = EmbeddedRoster.Open(_directory, 2);
        foreach (var _ in Enumerable.Range(0, 2))
        {
            Write("n2/log/1.wal");
            Assert.Equal(["n1", "n2"], EmbeddedRoster.Open(_directory, 2).Nodes);

            roster.Leave("n2");
            Assert.Equal(["n1"], EmbeddedRoster.Open(_directory, 2).Nodes);
        }
    }

    private void Write(params string[] files)
    {
        foreach (var file in files)
        {
            var path = Path.Combine(_directory, file);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, "");
        }
    }
}
