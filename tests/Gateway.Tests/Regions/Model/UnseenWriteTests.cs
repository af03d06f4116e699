using System.Text;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Changes;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Core.StateMachine.Regions;
using Quorate.Server.Replication.CollectionChanges;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Tests.Regions.Model;

/// <summary>
/// The outcomes that <see cref="SyncModelTests"/> allows several of, and those that need time or an earlier log format.
/// </summary>
public sealed partial class UnseenWriteTests
{
    private const string Name = "c";
    private const int Released = 8;

    private long _nowMs = 1_000_000;
    private ModelRegion _eu;
    private ModelRegion _us;
    private ModelRegion _ap;

    public UnseenWriteTests()
    {
        _eu = NewRegion("eu");
        _us = NewRegion("us");
        _ap = NewRegion("ap");
    }

    private ModelRegion[] All => [_eu, _us, _ap];

    [Theory]
    [InlineData(9, 9, "2")]
    [InlineData(9, Released, "2")]
    [InlineData(Released, 9, "2")]
    [InlineData(Released, Released, null)]
    public void Drop_RemovesWhatItSaw_AndRegionsOfBothFormatsAgreeOnTheRest(int dropping, int writing, string? survivor)
    {
        _eu = NewRegion("eu", dropping);
        _us = NewRegion("us", writing);
        _ap = NewRegion("ap", Released);
        Create(ConflictStrategy.Manual, "seen", "updated");
        Put(_us, "updated", "2");
        _eu.Apply(new CollectionDrop(Name));
        _eu.Push(10);

        Exchange();

        Assert.All(All, region => Assert.Equal((null, survivor), (region.Value(Name, "seen"), region.Value(Name, "updated"))));
    }

    [Fact]
    public void Drop_InACutOffRegion_KeepsAWriteThatTheOthersAlreadyHave_AlsoAfterItsClocksExpired()
    {
        Create(ConflictStrategy.Manual);
        Put(_us, "k", "2");
        ModelRegion.Exchange(_us, _ap);
        _eu.Apply(new CollectionDrop(Name));
        _nowMs += RegionSettings.KeepDeletionsMs;

        Exchange();

        Assert.All(All, region => Assert.Equal("2", region.Value(Name, "k")));
        Assert.Equal(ConflictStrategy.Manual, _eu.State.Documents.Get(Name)!.Strategy);
    }

    [Fact]
    public void Drop_DoesNotHideAnUnsentWriteEvenBriefly()
    {
        Create(ConflictStrategy.LastWriterWins);
        Put(_us, "k", "2");
        _eu.Apply(new CollectionDrop(Name));
        _eu.Push(10);

        _us.Pull(_eu, 10);

        Assert.Equal("2", _us.Value(Name, "k"));
    }

    [Fact]
    public void Drop_InBothRegions_LeavesNothingOfTheirOwnWrites()
    {
        Create(ConflictStrategy.Manual, "k");
        Put(_us, "k", "2");
        Put(_eu, "l", "3");
        _us.Apply(new CollectionDrop(Name));
        _eu.Apply(new CollectionDrop(Name));

        Exchange();

        Assert.All(All, region => Assert.Null(region.State.Documents.Get(Name)));
    }

    [Theory]
    [InlineData(ConflictStrategy.Manual, ConflictStrategy.LastWriterWins, ConflictStrategy.Manual)]
    [InlineData(ConflictStrategy.Manual, ConflictStrategy.Fork, ConflictStrategy.Manual)]
    [InlineData(ConflictStrategy.Fork, ConflictStrategy.LastWriterWins, ConflictStrategy.Fork)]
    [InlineData(ConflictStrategy.LastWriterWins, ConflictStrategy.Manual, ConflictStrategy.Manual)]
    public void ConcurrentCreations_KeepTheSaferStrategy_UntilADropThatSawIt(
        ConflictStrategy first, ConflictStrategy later, ConflictStrategy kept)
    {
        _eu.Apply(new CollectionCreate(Name, first));
        _us.Apply(new CollectionCreate(Name, later));
        Exchange();
        Assert.All(All, region => Assert.Equal(kept, region.State.Documents.Get(Name)!.Strategy));

        _us.Apply(new CollectionDrop(Name));
        _us.Apply(new CollectionCreate(Name, ConflictStrategy.LastWriterWins));
        Exchange();

        Assert.All(All, region => Assert.Equal(ConflictStrategy.LastWriterWins, region.State.Documents.Get(Name)!.Strategy));
    }

    [Fact]
    public void RefusedDrop_KeepsTheStrategy_AndLeavesAManualConflictOpen()
    {
        _us = new ModelRegion("us", Tick, hasGuard: true);
        var id = Conflict(ConflictStrategy.Manual, "l", "m");
        _eu.Apply(new CollectionDrop(Name));
        _eu.Apply(new CollectionCreate(Name, ConflictStrategy.LastWriterWins));
        ModelRegion.Exchange(All);
        Assert.Equal(ConflictStrategy.Manual, _us.State.Documents.Get(Name)!.Strategy);

        _us.Apply(new DeletionGuardRefuse(Name, 10));
        Exchange();

        Assert.All(All, region => Assert.Equal(new RegionResult.ConflictOpen(id), Put(region, "k", "9")));
        Assert.IsType<RegionResult.ConflictSettled>(_eu.Apply(new ConflictResolve(id, ConflictChoice.Region, "eu")));
        Assert.Equal("2", _eu.Value(Name, "k"));
    }

    [Theory]
    [InlineData("4")]
    [InlineData(null)]
    public void LateResolution_NeedsTheRevisionOfALaterWrite_AndUndoRestoresThatWrite(string? edit)
    {
        var id = Conflict(ConflictStrategy.Manual);
        var late = new ConflictResolve(id, ConflictChoice.Region, "us");
        _eu.Apply(late with { Region = "eu" });
        _ = edit is null ? _eu.Apply(new DocumentDelete(Name, "k", null, "eu")) : Put(_eu, "k", edit);
        var conflict = _eu.State.Regions.Conflicts.Get(id)!;

        Assert.IsType<RegionResult.DocumentMoved>(_eu.Apply(late));
        Assert.Null(BulkResolution.PlanOf(_eu.State, conflict, late).Command);
        Assert.Equal(edit, _eu.Value(Name, "k"));

        Assert.IsType<RegionResult.ConflictSettled>(_eu.Apply(late with { Expected = ConflictViews.Of(_eu.State, conflict).Rev }));
        Exchange();
        Assert.Equal("3", _ap.Value(Name, "k"));
        Assert.IsType<RegionResult.ConflictSettled>(_ap.Apply(new ConflictUndo(id)));
        Assert.Equal(edit, _ap.Value(Name, "k"));
    }

    [Fact]
    public void LateResolution_OfAnOverwrittenConflict_KeepsTheWrite()
    {
        _eu.Apply(Discarding);
        var id = Conflict(ConflictStrategy.LastWriterWins);
        Put(_eu, "k", "4");

        Assert.IsType<RegionResult.DocumentMoved>(_eu.Apply(new ConflictResolve(id, ConflictChoice.Region, "eu")));
        Assert.Equal("4", _eu.Value(Name, "k"));
        Assert.Null(BulkResolution.PlanOf(_eu.State, _eu.State.Regions.Conflicts.Get(id)!, new(id, ConflictChoice.Latest)).Command);
    }

    [Theory]
    [InlineData(ConflictStrategy.LastWriterWins, 1, 0)]
    [InlineData(ConflictStrategy.LastWriterWins, 60_000, 10 * 3_600_000)]
    [InlineData(ConflictStrategy.Manual, 1000, 1000)]
    public void ConflictThatADropHadNotSeen_KeepsItsWinner_AndStaysOpenIfManual(ConflictStrategy strategy, long apartMs, long ageMs)
    {
        Create(strategy);
        Put(_us, "k", "2");
        _nowMs += apartMs;
        Put(_eu, "k", "3");
        ModelRegion.Exchange(_eu, _us);
        _nowMs += ageMs;
        _ap.Apply(new CollectionDrop(Name));
        _ap.Apply(new CollectionCreate(Name, ConflictStrategy.LastWriterWins));

        Exchange();

        Assert.Equal("3", _ap.Value(Name, "k"));
        Assert.Equal(strategy, Assert.Single(_ap.State.Regions.Conflicts.All()).Strategy);
    }

    [Fact]
    public void ManualWrite_AfterAStrategyChangeThatItHadNotSeen_KeepsManual()
    {
        Create(ConflictStrategy.Manual);
        _eu.Apply(new CollectionDrop(Name));
        _eu.Apply(new CollectionCreate(Name, ConflictStrategy.LastWriterWins));
        Put(_eu, "k", "2");
        Put(_us, "k", "3");

        Exchange();

        Assert.Equal(ConflictStatus.Open, Assert.Single(_ap.State.Regions.Conflicts.All()).Status);
    }

    [Theory]
    [InlineData(false, ConflictStatus.Overwritten)]
    [InlineData(true, ConflictStatus.Open)]
    public void Drop_ClosesAReopenedConflict_UnlessItIsRefused(bool isRefused, ConflictStatus status)
    {
        _us = new ModelRegion("us", Tick, hasGuard: isRefused);
        var id = Conflict(ConflictStrategy.Manual, "l", "m");
        _eu.Apply(new ConflictResolve(id, ConflictChoice.Region, "eu"));
        _eu.Apply(new ConflictUndo(id));
        _eu.Apply(new CollectionDrop(Name));
        ModelRegion.Exchange(All);
        _us.Apply(new DeletionGuardRefuse(Name, 10));

        Exchange();

        Assert.Equal(status, _ap.State.Regions.Conflicts.Get(id)!.Status);
    }

    [Fact]
    public void ConflictThatTwoRegionsReopen_BlocksWrites()
    {
        var id = Conflict(ConflictStrategy.Manual);
        _eu.Apply(new ConflictResolve(id, ConflictChoice.Region, "eu"));
        Exchange();
        _eu.Apply(new ConflictUndo(id));
        _us.Apply(new ConflictUndo(id));

        Exchange();

        Assert.All(All, region => Assert.Equal(new RegionResult.ConflictOpen(id), Put(region, "k", "9")));
        Assert.IsType<RegionResult.ConflictSettled>(_ap.Apply(new ConflictResolve(id, ConflictChoice.Region, "eu")));
    }

    [Fact]
    public void Resolution_WithTheRevisionFromBeforeAThirdVersion_Fails()
    {
        Create(ConflictStrategy.Manual);
        Put(_ap, "k", "1");
        Put(_eu, "k", "2");
        Put(_us, "k", "3");
        ModelRegion.Exchange(_eu, _us);
        var read = ConflictViews.Of(_eu.State, Assert.Single(_eu.State.Regions.Conflicts.All()));

        Exchange();

        var resolve = new ConflictResolve(read.Id, ConflictChoice.Latest, Expected: read.Rev);
        Assert.IsType<RegionResult.DocumentMoved>(_eu.Apply(resolve));
        Assert.IsType<RegionResult.ConflictSettled>(_eu.Apply(resolve with { Expected = read.Current!.Rev }));
    }

    [Fact]
    public void KeyThatIsUsedAgainAfterADrop_KeepsTheEarlierLosers_AndUndoStaysWithItsOwnVersions()
    {
        var id = Conflict(ConflictStrategy.Manual);
        _eu.Apply(new ConflictResolve(id, ConflictChoice.Region, "eu"));
        _eu.Apply(new CollectionDrop(Name));
        Create(ConflictStrategy.Manual);
        Put(_eu, "k", "5");
        Put(_us, "k", "6");
        Exchange();

        _eu.Apply(new ConflictResolve(id, ConflictChoice.Region, "eu"));
        _eu.Apply(new ConflictUndo(id));

        var view = ConflictViews.Of(_eu.State, _eu.State.Regions.Conflicts.Get(id)!);
        Assert.Equal([2, 3], view.Settlements[0].EarlierVersions.Select(version => version.Value!.Value.GetInt32()));
        Assert.Equal("6", _eu.Value(Name, "k"));
    }

    [Fact]
    public void Write_BeforeADroppedVersionReturns_LeavesThatVersionInTheConflictLog()
    {
        Create(ConflictStrategy.LastWriterWins);
        Put(_us, "k", "2");
        _us.Push(10);
        _eu.Apply(new CollectionDrop(Name));
        _eu.Push(10);
        _us.Pull(_eu, 10);
        _us.Apply(new CollectionCreate(Name, ConflictStrategy.LastWriterWins));
        Put(_us, "k", "3");

        Exchange();

        Assert.Equal("3", _ap.Value(Name, "k"));
        var logged = Assert.Single(_ap.State.Regions.Conflicts.All()).Versions;
        Assert.Equal("2", ModelRegion.Text(logged.From("us")!.Value!.Value));
    }

    [Fact]
    public void Changes_NeedTheRaise_AndThenIncludeEarlierDocumentsAndConflicts()
    {
        _eu = NewRegion("eu", Released);
        var id = Conflict(ConflictStrategy.Manual);
        Assert.Equal(ErrorCodes.ClusterUpgrading, Changes(null).Problem!.Kind.Code);

        _eu.Apply(new FormatRaise(FormatTable.Floor));

        Assert.Equal([("put", null), ("conflict", id)], Changes(null).Page!.Items.Select(item => (item.Kind, item.ConflictId)));
    }

    [Theory]
    [InlineData("time")]
    [InlineData("quota")]
    [InlineData("count")]
    [Trait("Category", "Slow")]
    public void Position_BeforeAnExpiredTombstone_IsRejected_ButANewListingAndLaterPositionsAreNot(string cause)
    {
        _eu = new ModelRegion("eu", Tick, isRegion: false);
        _eu.Apply(new CollectionCreate(Name, ConflictStrategy.LastWriterWins));
        Put(_eu, "a", "1");
        Put(_eu, "b", "1");
        var before = Changes(null).Page!.Position;
        PutAndDelete(from: 0, count: 1);
        var after = Assert.Single([Changes(before).Page!], page => page.Items is [{ Kind: DocumentChangeKinds.Deleted }]).Position;

        if (cause == "time")
        {
            _nowMs += RegionSettings.KeepDeletionsMs;
            Put(_eu, "c", "1");
            Assert.Single(Changes(after).Page!.Items);
        }
        else
        {
            _eu.Apply(new QuotaSet(cause == "quota" ? 100_000 : 1L << 30));
            PutAndDelete(from: 1, count: cause == "quota" ? 1000 : ChangeIndex.MaxTombstones);
        }

        Assert.Equal(ErrorCodes.PositionExpired, Changes(before).Problem!.Kind.Code);
        var first = ChangeReader.Read(_eu.State, Name, null, limit: 1).Page!;
        Assert.Equal(("a", "b"), (first.Items[0].Key, Changes(first.Position).Page!.Items[0].Key));
    }

    private static CommandResult Put(ModelRegion region, string key, string value) =>
        region.Apply(new DocumentPut(Name, key, null, region.Name, Encoding.UTF8.GetBytes(value)));

    private void PutAndDelete(int from, int count)
    {
        foreach (var keys in Enumerable.Range(from, count).Select(number => $"gone-{number}").Chunk(50))
        {
            var commands = keys.SelectMany(key =>
                (Command[])[new DocumentPut(Name, key, null, "eu", "1"u8.ToArray()), new DocumentDelete(Name, key, null, "eu")]);
            var batched = Assert.IsType<CommandResult.Batched>(_eu.Apply(new Batch([.. commands])));
            Assert.IsType<DocumentResult.Deleted>(batched.Results[^1]);
        }
    }

    private long Tick() => ++_nowMs;

    private ModelRegion NewRegion(string name, int? format = null) => new(name, Tick, format: format);

    private ChangeReader.Reading Changes(string? since) =>
        ChangeReader.Read(_eu.State, Name, ChangeCursor.Parse(since), limit: 100);

    private void Create(ConflictStrategy strategy, params string[] keys)
    {
        _eu.Apply(new CollectionCreate(Name, strategy));
        Array.ForEach(keys, key => Put(_eu, key, "1"));
        Exchange();
    }

    /// <returns>The id of a conflict of the document "k", between 2 from eu and 3 from us.</returns>
    private string Conflict(ConflictStrategy strategy, params string[] otherKeys)
    {
        Create(strategy, otherKeys);
        Put(_eu, "k", "2");
        Put(_us, "k", "3");
        Exchange();
        return Assert.Single(_eu.State.Regions.Conflicts.All()).Id;
    }

    private void Exchange()
    {
        ModelRegion.Exchange(_us, _eu, _ap);
        Assert.All(All, region => Assert.Equal(_eu.Contents(), region.Contents()));
    }
}
