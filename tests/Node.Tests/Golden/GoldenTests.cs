using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Formats;
using Quorate.Node.Commands;
using Quorate.Node.Replication;
using Quorate.Node.Tests.Access;

namespace Quorate.Node.Tests.Golden;

/// <summary>
/// Data of earlier versions is opened as it is, and holds what was written. The listings say so at the time of the last entry, whatever time it
/// is now. A failure names the item and what became of it: mend the code, never the listing. Only a member that got another name is renamed there.
/// </summary>
public sealed class GoldenTests : IDisposable
{
    private readonly TempDirectory _data = new();

    public static TheoryData<string> Versions => [.. GoldenData.Versions];

    public static TheoryData<string, string, string> Directories => InEachVersion(
        ("cluster", "n1"), ("cluster", "n2"), ("cluster", "n3"), ("regions", "eu/n1"), ("regions", "us/n1"),
        ("clock", "n1"));

    public static TheoryData<string, string, string> Backups =>
        InEachVersion(("cluster", "n1"), ("regions", "eu/n1"), ("clock", "n1"));

    [Theory]
    [MemberData(nameof(Directories))]
    public void Start_DirectoryOfAnEarlierVersion_HasEverythingThatWasWritten(string version, string name, string node)
    {
        GoldenData.Unpack(version, name, _data.Path);

        var (state, log) = GoldenData.Open(_data.Sub(node));

        AssertHolds(version, name, node, StateListing.Of(state, log));
        AssertSurvivesTheRaise(state, log);
    }

    [Theory]
    [MemberData(nameof(Directories))]
    public void Apply_EntriesOfAnEarlierVersion_HaveTheSameResults(string version, string name, string node)
    {
        GoldenData.Unpack(version, name, _data.Path);

        var (state, log) = GoldenData.Open(_data.Sub(node), fromLogAlone: true);

        AssertHolds(version, name, node, StateListing.Of(state, log));
    }

    [Theory]
    [MemberData(nameof(Versions))]
    public void Open_FollowerOfAnEarlierVersion_HasEverythingThatItTook(string version)
    {
        GoldenData.Unpack(version, "cluster", _data.Path);

        using var follower = ReplicaStore.Open(_data.Sub("followers/reader-1"), NullLogger.Instance);

        AssertMatches(GoldenData.PathOf(version, "cluster-reader-1.json"), follower.Read(state => StateListing.Of(state, [])));
    }

    [Theory]
    [MemberData(nameof(Backups))]
    public void Restore_BackupOfAnEarlierVersion_HasEverythingThatWasWritten(string version, string name, string node)
    {
        GoldenData.Unpack(version, name, _data.Path);
        var (_, log) = GoldenData.Open(_data.Sub(node));
        var restored = _data.Sub("restored");
        var output = new StringWriter();

        Assert.Equal(ExitCode.Fine, RestoreCommand.Run(GoldenData.PathOf(version, name + ".snapshot"), restored, output));
        Assert.Equal(ExitCode.Fine, VerifyCommand.Run(restored, output));

        AssertSurvivesTheRaise(GoldenData.Open(restored).State, log);
        var state = GoldenData.Open(restored).State;
        if (state.AppliedIndex >= log[^1].Index)
        {
            AssertHolds(version, name, node, StateListing.Of(state, log));
            return;
        }

        // The log continues behind this backup. Another test compares the results of its entries with the listing.
        var before = log.Where(entry => entry.Index <= state.AppliedIndex).ToList();
        Assert.InRange(log.Count - before.Count, 1, 10);
        ListingDifference.AssertNone(StateListing.Of(GoldenData.Apply(new(), before), before), StateListing.Of(state, before));
    }

    [Fact]
    public async Task Connect_ClusterWithDataOfAnEarlierVersion_MirrorsWhatDoesNotEnd()
    {
        using var cluster = new TestCluster(fill: path => GoldenData.Unpack("0.1", "cluster", path));
        cluster.AwaitLeader();
        await using var client = cluster.Client();

        var mirrored = await client.ReadAsync(state => StateListing.Of(state, []), CancellationToken.None);

        AssertHolds(
            "0.1", "cluster", "n1", mirrored,
            "terms", "members", "changes of keys", "deadlocks", "event rules", "topics", "events", "collections", "documents", "versions", "blobs", "followers", "changes");
    }

    public void Dispose() => _data.Dispose();

    private static void AssertSurvivesTheRaise(ClusterState state, IReadOnlyList<Entry> log)
    {
        var before = JsonNode.Parse(StateListing.Of(state, log))!.AsObject();

        // The raise opens the conflicts that no user has decided, and adds them to this index.
        before.Remove("changes of collections");
        foreach (var (_, conflict) in before["conflicts"]?.AsObject() ?? [])
        {
            var isUndecided = (string?)conflict!["Status"] is "Automatic" or "Overwritten" or "Undone";
            if (isUndecided && (string?)conflict["Strategy"] == "LastWriterWins")
            {
                conflict["Status"] = "Open";
            }
        }

        var raise = CommandCodec.Encode(new CommandEnvelope(default, new FormatRaise(FormatTable.Newest)));
        var entry = new Entry(state.AppliedTerm, state.AppliedIndex.Next, state.Time, EntryKind.Command, raise)
        {
            OwnLease = state.Lease,
        };

        GoldenData.Apply(state, [entry]);

        Assert.Equal(FormatTable.Newest, state.Formats.Version);
        var after = JsonNode.Parse(StateListing.Of(state, log))!;
        before.Remove("state");
        before.Remove("format");
        ListingDifference.AssertNone(before.ToJsonString(), after.ToJsonString());
    }

    /// <param name="sections">Those to compare; none: all.</param>
    private static void AssertHolds(string version, string name, string node, string actual, params string[] sections)
    {
        // The nodes of one cluster hold the same.
        var listing = GoldenData.PathOf(version, node.Split('/') is [var region, _] ? $"{name}-{region}.json" : $"{name}.json");
        AssertMatches(listing, actual, sections);
    }

    private static void AssertMatches(string listing, string actual, params string[] sections)
    {
        if (!File.Exists(listing))
        {
            File.WriteAllText(listing + ".new", actual);
            Assert.Fail($"There is no listing for this data. README.md describes how to commit {listing}.new.");
        }

        ListingDifference.AssertNone(File.ReadAllText(listing), actual, sections);
    }

    private static TheoryData<string, string, string> InEachVersion(params (string Name, string Node)[] directories)
    {
        var rows = new TheoryData<string, string, string>();
        foreach (var version in GoldenData.Versions)
        {
            foreach (var (name, node) in directories)
            {
                // Only the releases since 0.9.0 have the data of a corrected clock.
                if (name != "clock" || File.Exists(GoldenData.PathOf(version, "clock.tar.br")))
                {
                    rows.Add(version, name, node);
                }
            }
        }

        return rows;
    }
}
