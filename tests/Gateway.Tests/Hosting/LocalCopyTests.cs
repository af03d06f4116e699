using System.Text.Json;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Hosting;

public sealed class LocalCopyTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-copy-").FullName;
    private readonly List<Exception> _reported = [];

    private string CopyFile => Path.Combine(_directory, "copy.json");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("")]
    [InlineData("[\"a\"")]
    [InlineData("null")]
    [InlineData("[null]")]
    public void CorruptFile_IsReportedAndKept_AndReadsAsEmpty(string content)
    {
        File.WriteAllText(CopyFile, content);

        var copy = Open();
        Assert.Empty(copy.Value);
        copy.Update(_ => ["a"]);

        Assert.Equal(["a"], Open().Value);
        Assert.IsAssignableFrom<JsonException>(Assert.Single(_reported));
        Assert.Equal(content, File.ReadAllText(Assert.Single(Directory.GetFiles(_directory, "copy.json.*.unreadable"))));
    }

    [Fact]
    public async Task FailedWrites_AreReportedOnce_AndRetriedWithoutAFurtherChange()
    {
        var copy = Open();
        Directory.CreateDirectory(CopyFile + ".tmp");
        copy.Update(_ => ["a"]);
        copy.Update(_ => ["b"]);
        Assert.Equal("b", Assert.Single(copy.Value));

        Directory.Delete(CopyFile + ".tmp");

        await Eventually.HoldsAsync(() =>
        {
            copy.Update(same => same);
            return Open().Value is ["b"];
        });
        Assert.Single(_reported);
    }

    [Fact]
    public void UnchangedValue_IsNotSerialized()
    {
        var copy = new LocalCopy<Counted>(CopyFile, new(), _reported.Add);

        copy.Update(same => same);

        // The constructor serializes the value once.
        Assert.Equal(2, copy.Value.Reads);
    }

    private LocalCopy<string[]> Open() => new(CopyFile, [], _reported.Add, all => Array.TrueForAll(all, each => each is not null));

    private sealed class Counted
    {
        private int _reads;

        public int Reads => ++_reads;
    }
}
