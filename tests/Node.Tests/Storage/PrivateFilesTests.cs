using System.Net;
using System.Runtime.Versioning;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Node.Storage;

namespace Quorate.Node.Tests.Storage;

[UnsupportedOSPlatform("windows")]
public sealed class PrivateFilesTests : IDisposable
{
    private const UnixFileMode Others = (UnixFileMode)0b000_111_111;

    private readonly TempDirectory _parent = new();

    public void Dispose() => _parent.Dispose();

    [LinuxTheory(Needs.UnixFiles)]
    [InlineData(0)]
    [InlineData(1)]
    public void Start_NewOrOpenDirectory_NobodyElseMayLookAtAnything(int closedByTheOperator)
    {
        var data = _parent.Sub("n1");
        RunNode(data);
        Assert.Empty(OpenToOthers(data));

        // As an earlier version left it.
        foreach (var entry in All(data).Skip(closedByTheOperator).Reverse())
        {
            entry.UnixFileMode |= UnixFileMode.GroupRead | UnixFileMode.OtherRead;
        }

        RunNode(data);
        Assert.Empty(OpenToOthers(data));
    }

    [LinuxFact(Needs.UnixFiles)]
    public void Claim_DirectoryThatOthersUseToo_ClosesOnlyOurParts()
    {
        var shared = Directory.CreateDirectory(_parent.Sub("shared"));
        var theirs = shared.CreateSubdirectory("theirs");
        foreach (var directory in (DirectoryInfo[])[shared, theirs, shared.CreateSubdirectory("log")])
        {
            directory.UnixFileMode |= UnixFileMode.OtherRead;
        }

        PrivateFiles.Claim(shared.FullName);

        Assert.Equal([shared.FullName, theirs.FullName], OpenToOthers(shared.FullName));
    }

    /// <summary>Other tests have started nodes already, so the parent process has the original mask.</summary>
    [LinuxFact(Needs.SpecialFiles)]
    public void Start_InAnApplication_LeavesItsProcessAlone()
    {
        RunNode(_parent.Sub("n1"));

        Assert.Equal(StatusOf(StatusOf("self", "PPid:"), "Umask:"), StatusOf("self", "Umask:"));
        Assert.False(Node.Hosting.ServerProgram.OwnsProcess);

        static string StatusOf(string process, string field) => File.ReadLines($"/proc/{process}/status")
            .Single(line => line.StartsWith(field, StringComparison.Ordinal))[field.Length..].Trim();
    }

    private static void RunNode(string data)
    {
        using var node = new QuorateNode(
            new NodeOptions { Id = "n1", Listen = new IPEndPoint(IPAddress.Loopback, 0), Founders = ["n1"], DataDirectory = data }, NullLogger.Instance);
        node.Start();
    }

    private static IEnumerable<FileSystemInfo> All(string directory) =>
        new FileSystemInfo[] { new DirectoryInfo(directory) }.Concat(new DirectoryInfo(directory).EnumerateFileSystemInfos("*", SearchOption.AllDirectories));

    private static string[] OpenToOthers(string directory) =>
        [.. All(directory).Where(entry => (entry.UnixFileMode & Others) != 0).Select(entry => entry.FullName).Order()];
}
