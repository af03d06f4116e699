using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Quorate.Core.Raft;
using Quorate.Node.Storage;

namespace Quorate.Node.Tests.Storage;

public sealed class DirectoryIdentityTests : IDisposable
{
    private readonly TempDirectory _parent = new();

    /// <summary>Stored files were written by the serializer's reflection mode, with these options.</summary>
    [Fact]
    public void Save_WritesTheStoredForm_AndReadAcceptsIt()
    {
        var options = new JsonSerializerOptions
        {
            WriteIndented = true,
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        };
        var full = new DirectoryIdentity("n1", "0a")
        {
            Cluster = "0b",
            Founders = [new Founder("n1", "0a"), new Founder("n2", "")],
            IsMember = true,
            IsFounder = true,
            IsRefounding = true,
            Outdated = "it's \"replaced\" by <n\u00e9>",
            Starts = 2,
            Marks = [uint.MaxValue, 0],
            Peers = new Dictionary<string, string> { ["n2"] = "[::1]:7000" },
        };

        foreach (var identity in (DirectoryIdentity[])[new("", ""), full])
        {
            var stored = JsonSerializer.Serialize(identity, options);
            identity.Save(_parent.Path);

            Assert.Equal(stored, File.ReadAllText(_parent.Sub(DirectoryIdentity.FileName)).TrimEnd());
            Assert.Equal(stored, JsonSerializer.Serialize(DirectoryIdentity.Read(_parent.Path), options));
        }
    }

    [Fact]
    public void Read_OfAFileWithoutLists_ReturnsEmptyOnes()
    {
        File.WriteAllText(_parent.Sub(DirectoryIdentity.FileName), """{"Name":"n1","Incarnation":""}""");

        var identity = DirectoryIdentity.Read(_parent.Path)!;

        Assert.Empty(identity.Marks);
        Assert.Empty(identity.Peers);
    }

    [MountFact]
    [Trait("Category", "Extended")]
    public void Start_OnAFullDisk_LeavesAMark()
    {
        var disk = _parent.Sub("disk");
        Directory.CreateDirectory(disk);
        Run("mount", "-t", "tmpfs", "-o", "size=256k", "quorate-test", disk);
        try
        {
            var data = Path.Combine(disk, "n1");
            (DirectoryIdentity.Start(data, "n1", hasLog: false, hasSnapshot: false) with { IsMember = true }).Save(data);
            Fill(Path.Combine(disk, "filler"));

            for (var starts = 2; starts < 5; starts++)
            {
                var marks = DirectoryIdentity.Start(data, "n1", hasLog: true, hasSnapshot: false).Marks;

                Assert.Equal(starts, marks.Count);
                Assert.Equal(marks, DirectoryIdentity.Read(data)!.Marks);
            }
        }
        finally
        {
            Run("umount", disk);
        }
    }

    public void Dispose() => _parent.Dispose();

    private static void Fill(string path)
    {
        using var file = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0);
        var error = Assert.ThrowsAny<IOException>(() => WriteOn(file));
        Assert.True(DiskErrors.IsDiskFull(error));
    }

    private static void WriteOn(FileStream file)
    {
        while (true)
        {
            file.Write(new byte[512]);
        }
    }

    private static void Run(string program, params string[] arguments)
    {
        using var process = Process.Start(program, arguments);
        process.WaitForExit();
        Assert.Equal(0, process.ExitCode);
    }

    /// <summary>Needs a disk of its own. An ordinary user cannot mount one, so CI must not select the test.</summary>
    [AttributeUsage(AttributeTargets.Method)]
    private sealed class MountFactAttribute : ServerFactAttribute
    {
        private const int SysAdmin = 21;

        public MountFactAttribute()
            : base("mount", "umount") => Skip ??= MayMount() ? null : "mounting a disk needs root with CAP_SYS_ADMIN";

        // Root in a container usually lacks the capability.
        private static bool MayMount() => File.ReadLines("/proc/self/status")
            .Any(line => line.Split('\t') is ["CapEff:", var mask] && ((Convert.ToUInt64(mask, 16) >> SysAdmin) & 1) == 1);
    }
}
