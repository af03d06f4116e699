using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Regions;

namespace Quorate.Core.Tests.Regions;

/// <summary>Two regions write the same document while neither sees the other.</summary>
public sealed class ConflictTests
{
    private readonly Region _eu = new("eu", "eu", "us");
    private readonly Region _us = new("us", "eu", "us");

    [Fact]
    public void LastWriterWins_LaterIsShown_LoserIsKeptAndCanBeTaken()
    {
        Begin(ConflictStrategy.LastWriterWins);
        Collide();

        Assert.All([_eu, _us], region => Assert.Equal("\"from us\"", region.Value("c", "k")));
        var conflict = _eu.OnlyConflict();
        Assert.Equal(ConflictStatus.Automatic, conflict.Status);
        Assert.Equal(_us.OnlyConflict().Id, conflict.Id);

        var settled = Assert.IsType<RegionResult.ConflictSettled>(_eu.Replica.Apply(new ConflictUndo(conflict.Id), reason: "eu was right"));
        Exchange();

        Assert.Equal(ConflictStatus.Undone, settled.Status);
        Assert.All([_eu, _us], region => Assert.Equal("\"from eu\"", region.Value("c", "k")));
        Assert.Equal("eu was right", _us.OnlyConflict().Last!.Settlement.Reason);
        Assert.Contains(_us.OnlyConflict().Versions.Versions, version => version.Region == "us");
    }

    [Fact]
    public void Fork_LatestKeepsTheName_OtherLivesOnAsACopy()
    {
        Begin(ConflictStrategy.Fork);
        Collide();

        foreach (var region in (Region[])[_eu, _us])
        {
            Assert.Equal(["k = \"from us\"", $"{Copy(region)} = \"from eu\""], region.Documents("c"));
            Assert.StartsWith("k.conflict-eu-", Copy(region), StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Fork_CollidesAgain_LastWritesOfBothCanBeRead()
    {
        Begin(ConflictStrategy.Fork);
        Collide();
        Collide(", again");

        foreach (var region in (Region[])[_eu, _us])
        {
            Assert.Equal(["\"from eu\"", "\"from eu, again\"", "\"from us, again\""], region.Documents("c").Select(text => text.Split(" = ")[1]).Order(StringComparer.Ordinal));
            Assert.Equal("\"from us, again\"", region.Value("c", "k"));
        }
    }

    [Fact]
    public void Fork_WriteToACopyHereAndToTheDocumentThere_EachChangesOne()
    {
        Begin(ConflictStrategy.Fork);
        Collide();
        var copy = Copy(_eu);

        _eu.Put("c", copy, "changed", _eu.State.Documents.Get("c")!.Get(copy)!.Rev);
        _us.Put("c", "k", "goes on");
        Exchange();

        Assert.All([_eu, _us], region => Assert.Equal(["k = \"goes on\"", $"{copy} = \"changed\""], region.Documents("c")));
        Assert.All([_eu, _us], region => Assert.Equal(ConflictStatus.Overwritten, region.OnlyConflict().Status));
    }

    [Fact]
    public void Fork_WrittenUnderTheNameOfACopyThatLivesOnElsewhere_IsNotLost()
    {
        Begin(ConflictStrategy.Fork);
        _eu.Put("c", "k", "more");
        Collide();
        var copy = Copy(_eu);
        _eu.Replica.Apply(new ConflictResolve(_eu.OnlyConflict().Id, ConflictChoice.Latest));
        Assert.Single(_eu.Documents("c"));

        _eu.Put("c", copy, "anew");
        _us.Put("c", "k", "goes on");
        Exchange();

        Assert.Equal(_eu.Contents(), _us.Contents());
        Assert.Equal("\"anew\"", _us.Value("c", copy));
        Assert.Equal("\"goes on\"", _us.Value("c", "k"));
    }

    [Fact]
    public void Fork_DeletedCopy_IsNotShownAgainOnceItsDeletionIsForgotten()
    {
        Begin(ConflictStrategy.Fork);
        Collide();
        _eu.Delete("c", Copy(_eu));
        Exchange();

        foreach (var region in (Region[])[_eu, _us])
        {
            region.Replica.Advance(RegionSettings.KeepDeletionsMs + 1000);
            region.Replica.Clock();
            Assert.Equal(["k = \"from us\""], region.Documents("c"));
            Assert.Equal(0, region.State.Regions.Deletions);
        }

        Assert.Equal(_eu.Contents(), _us.Contents());
    }

    [Fact]
    public void Fork_DeletedThereAndWrittenHere_ValueStays()
    {
        Begin(ConflictStrategy.Fork);
        _eu.Put("c", "k", "from eu");
        _us.Delete("c", "k");
        Exchange();

        Assert.All([_eu, _us], region => Assert.Equal("\"from eu\"", region.Value("c", "k")));
        Assert.Single(_us.State.Regions.Conflicts.All());
    }

    [Fact]
    public void Manual_WritesAreRefusedUntilSomebodyDecides()
    {
        Begin(ConflictStrategy.Manual);
        Collide();
        var id = _eu.OnlyConflict().Id;

        Assert.Equal(new RegionResult.ConflictOpen(id), _eu.Put("c", "k", "again"));
        Assert.Equal(1, _eu.State.Regions.Conflicts.Open);

        Assert.IsType<RegionResult.ConflictSettled>(_eu.Replica.Apply(new ConflictResolve(id, ConflictChoice.Value, Value: Region.Json("both"))));
        Exchange();

        Assert.All([_eu, _us], region => Assert.Equal("\"both\"", region.Value("c", "k")));
        Assert.All([_eu, _us], region => Assert.Equal(ConflictStatus.Resolved, region.OnlyConflict().Status));
        Assert.IsType<DocumentResult.Written>(_us.Put("c", "k", "goes on"));
    }

    [Fact]
    public void Resolve_SameConflictInBothRegions_IsAConflictOfItsOwn()
    {
        Begin(ConflictStrategy.Manual);
        Collide();
        var id = _eu.OnlyConflict().Id;
        _eu.Replica.Apply(new ConflictResolve(id, ConflictChoice.Region, "eu"));
        _us.Replica.Apply(new ConflictResolve(id, ConflictChoice.Region, "us"));
        Exchange();

        Assert.Equal(_eu.Contents(), _us.Contents());
        Assert.Equal(2, _eu.State.Regions.Conflicts.Count);
        Assert.Equal(2, _eu.State.Regions.Conflicts.Get(id)!.Settlements.Count);
    }

    [Fact]
    public void Resolve_NamesAVersionThatIsNotThere_IsRefused()
    {
        Begin(ConflictStrategy.Manual);
        Collide();

        var missing = Assert.IsType<RegionResult.NoSuchVersion>(_eu.Replica.Apply(new ConflictResolve(_eu.OnlyConflict().Id, ConflictChoice.Region, "ap")));

        Assert.Equal(["eu", "us"], missing.Regions);
        Assert.IsType<RegionResult.ConflictNotFound>(_eu.Replica.Apply(new ConflictResolve("none", ConflictChoice.Latest)));
        Assert.IsType<RegionResult.DocumentMoved>(_eu.Replica.Apply(new ConflictResolve(_eu.OnlyConflict().Id, ConflictChoice.Latest, Expected: "1-other")));
    }

    [Fact]
    public void Undo_DocumentWasWrittenSince_IsRefusedUnlessForced()
    {
        Begin(ConflictStrategy.LastWriterWins);
        Collide();
        var id = _eu.OnlyConflict().Id;
        _eu.Replica.Apply(new ConflictResolve(id, ConflictChoice.Region, "eu"));
        _eu.Put("c", "k", "newer");

        Assert.IsType<RegionResult.DocumentMoved>(_eu.Replica.Apply(new ConflictUndo(id)));
        Assert.Equal("\"newer\"", _eu.Value("c", "k"));

        Assert.IsType<RegionResult.ConflictSettled>(_eu.Replica.Apply(new ConflictUndo(id, Force: true)));
        Assert.Equal("\"from us\"", _eu.Value("c", "k"));
        Assert.IsType<RegionResult.NothingToUndo>(_eu.Replica.Apply(new ConflictUndo(id)));
    }

    [Fact]
    public void UndoAt_ConflictWasResolvedAgain_IsRefused()
    {
        Begin(ConflictStrategy.LastWriterWins);
        Collide();
        var id = _eu.OnlyConflict().Id;
        var first = (RegionResult.ConflictSettled)_eu.Replica.Apply(new ConflictResolve(id, ConflictChoice.Region, "eu"));
        var second = (RegionResult.ConflictSettled)_eu.Replica.Apply(
            new ConflictResolve(id, ConflictChoice.Region, "us"));
        _eu.Replica.Apply(new FormatRaise(FormatTable.Newest));

        Assert.IsType<RegionResult.DocumentMoved>(_eu.Replica.Apply(new ConflictUndoAt(id, first.Rev!)));
        Assert.Equal("\"from us\"", _eu.Value("c", "k"));

        Assert.IsType<RegionResult.ConflictSettled>(_eu.Replica.Apply(new ConflictUndoAt(id, second.Rev!)));
        Assert.Equal("\"from eu\"", _eu.Value("c", "k"));
    }

    [Fact]
    public void SameValueInBoth_IsNoConflict()
    {
        Begin(ConflictStrategy.Manual);
        _eu.Put("c", "k", "same");
        _us.Put("c", "k", "same");
        Exchange();

        Assert.Empty(_eu.State.Regions.Conflicts.All());
        Assert.Equal(_eu.Contents(), _us.Contents());
    }

    [Fact]
    public void Configure_DocumentsThatWereThere_BecomeTheRegionsOwn()
    {
        var region = new StateMachine.Replica();
        region.Apply(new CollectionCreate("c", ConflictStrategy.LastWriterWins));
        region.Apply(new DocumentPut("c", "k", null, "local", Region.Json("old")));

        region.Apply(new RegionConfigure(new RegionSettings("eu", ["eu", "us"], "eu")));

        var document = region.State.Documents.Get("c")!.Get("k")!;
        Assert.Equal(("eu", "eu:1"), (document.Region, document.Clock.ToString()));
        Assert.IsType<RegionResult.OtherRegion>(region.Apply(new RegionConfigure(new RegionSettings("us", ["eu", "us"], "eu"))));
    }

    private void Begin(ConflictStrategy strategy)
    {
        _eu.Create("c", strategy);
        _eu.Put("c", "k", "first");
        Exchange();
    }

    private static string Copy(Region region) => region.State.Documents.Get("c")!.Range("k.").First().Key;

    private void Collide(string more = "")
    {
        _eu.Put("c", "k", $"from eu{more}");
        _us.Replica.Advance(5);
        _us.Put("c", "k", $"from us{more}");
        Exchange();
    }

    private void Exchange()
    {
        var (fromEu, fromUs) = (_eu.News(), _us.News());
        _us.Take(fromEu);
        _eu.Take(fromUs);
    }
}
