using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Core.StateMachine.Regions;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Tests.Regions.Model;

/// <summary>
/// A version that loses a conflict is kept until a resolution, unless its collection has chosen otherwise.
/// </summary>
public sealed partial class UnseenWriteTests
{
    private static readonly CollectionCreate Discarding =
        new(Name, ConflictStrategy.LastWriterWins) { Losers = LoserPolicy.DiscardIfNew };

    [Theory]
    [InlineData(false, 80)]
    [InlineData(true, 0)]
    public void Losers_OutliveLaterWritesAndTheLimitOfTheLog_UnlessDiscardingWasChosen(bool discards, int open)
    {
        _eu.Apply(discards ? Discarding : Discarding with { Losers = LoserPolicy.Default });
        var first = Conflict(ConflictStrategy.LastWriterWins);
        Put(_eu, "k", "4");
        var large = new string('1', 450_000);
        for (var i = 1; i < 80; i++)
        {
            Put(_eu, $"{i}", large);
            Put(_us, $"{i}", large + "1");
            ModelRegion.Exchange(_eu, _us);
            Put(_eu, $"{i}", "4");
        }

        Assert.Equal(open, _eu.State.Regions.Conflicts.Open);
        Assert.Equal(discards, _eu.State.Regions.Conflicts.Get(first) is null);
    }

    [Theory]
    [InlineData(ConflictChoice.Latest, new[] { "4" })]
    [InlineData(ConflictChoice.Fork, new[] { "4", "2" })]
    public void Strategy_ResolvesAnOpenConflict_WithoutReplacingALaterWrite(ConflictChoice choice, string[] values)
    {
        var id = Conflict(ConflictStrategy.LastWriterWins);
        Put(_eu, "k", "4");
        Exchange();
        _ap.RestartFromSnapshot();
        var view = ConflictViews.Of(_ap.State, _ap.State.Regions.Conflicts.Get(id)!);
        Assert.Equal((ConflictStatuses.Open, id), (view.Status, view.Current!.Conflict));
        Assert.IsType<RegionResult.DocumentMoved>(_ap.Apply(new ConflictResolve(id, ConflictChoice.Region, "eu")));

        _ap.Apply(BulkResolution.PlanOf(_ap.State, _ap.State.Regions.Conflicts.Get(id)!, new(id, choice)).Command!);
        Exchange();

        Assert.Equal(0, _us.State.Regions.Conflicts.Open);
        Assert.Equal(
            values, _us.State.Documents.Get(Name)!.Range("").Select(document => ModelRegion.Text(document.Value)));
    }

    [Fact]
    public void StoredCollection_KeepsItsLosers_AlsoWhenAnEarlierFormatWritesOverThem_UntilItChoosesToDiscard()
    {
        _eu = NewRegion("eu", 11);
        _us = NewRegion("us", 11);
        _eu.Apply(new CollectionCreate(Name, ConflictStrategy.LastWriterWins));
        OverwriteAConflict("before");

        _eu.Apply(new FormatRaise(12));
        _eu.Apply(Discarding);
        OverwriteAConflict("after");
        Assert.Equal((2, 0), (_eu.State.Regions.Conflicts.Open, _us.State.Regions.Conflicts.Open));

        _us.Apply(new FormatRaise(12));
        _us.Apply(Discarding with { Losers = LoserPolicy.Discard });
        Exchange();
        Assert.Equal(0, _eu.State.Regions.Conflicts.Open);
    }

    [Theory]
    [InlineData(LoserPolicy.Default, LoserPolicy.DiscardIfNew, false)]
    [InlineData(LoserPolicy.DiscardIfNew, LoserPolicy.Default, false)]
    [InlineData(LoserPolicy.DiscardIfNew, LoserPolicy.DiscardIfNew, true)]
    public void ConcurrentCreations_Discard_OnlyIfAllChoseIt(LoserPolicy first, LoserPolicy later, bool discards)
    {
        _eu.Apply(Discarding with { Losers = first });
        _us.Apply(Discarding with { Losers = later });
        Put(_eu, "k", "1");

        Exchange();

        Assert.Equal(discards, _ap.State.Documents.DiscardsLosers(_ap.State.Documents.Get(Name)!));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public void Drop_EndsTheOpenConflictsThatItSaw_UnlessItIsRefused(bool refuses, int open)
    {
        _us = new ModelRegion("us", Tick, hasGuard: true);
        Conflict(ConflictStrategy.LastWriterWins, "l", "m");
        Put(_eu, "k", "4");
        Exchange();
        _eu.Apply(new CollectionDrop(Name));
        ModelRegion.Exchange(All);

        _us.Apply(refuses ? new DeletionGuardRefuse(Name, 10) : new DeletionGuardRelease(Name, 10));
        Create(ConflictStrategy.LastWriterWins);

        Assert.Equal(open, _ap.State.Regions.Conflicts.Open);
    }

    [Fact]
    public void FullRegion_RefusesWritesAndKeepsItsLosers_UntilAResolutionMakesRoom()
    {
        Create(ConflictStrategy.LastWriterWins);
        var large = new string('1', 400_000);
        Put(_eu, "k", large);
        Put(_us, "k", large + "1");
        Exchange();
        Put(_eu, "k", "4");
        Exchange();
        _ap.Apply(new QuotaSet(1 << 20));
        var put = new DocumentPut(Name, "other", null, "ap", Enumerable.Repeat((byte)'1', 200_000).ToArray());

        Assert.IsType<CommandResult.QuotaExceeded>(_ap.Apply(put));
        _ap.Apply(new ConflictResolve(Assert.Single(_ap.State.Regions.Conflicts.All()).Id, ConflictChoice.Latest));
        _ap.Push(int.MaxValue);

        Assert.IsType<DocumentResult.Written>(_ap.Apply(put));
    }

    [Fact]
    public void LosingBlob_KeepsItsContentAfterALaterUpload_AndCanStillBeSelected()
    {
        PutBlob(_eu, "b", content: 1);
        PutBlob(_us, "b", content: 2);
        Exchange();
        PutBlob(_us, "b", content: 3);
        Exchange();
        _eu.RestartFromSnapshot();
        Assert.Equal(1, _eu.State.Blobs.References(new Digest(1, 0, 0, 0)));

        var view = ConflictViews.Of(_ap.State, Assert.Single(_ap.State.Regions.Conflicts.All()));
        _ap.Apply(new ConflictResolve(view.Id, ConflictChoice.Region, "eu", Expected: view.Rev));
        Exchange();

        Assert.Equal(1UL, _us.State.Blobs.Get("b")!.Sha256.First);
        Assert.Equal(1, _us.State.Blobs.DistinctChunks);
    }

    private void OverwriteAConflict(string key)
    {
        ModelRegion.Exchange(_eu, _us);
        Put(_eu, key, "2");
        Put(_us, key, "3");
        ModelRegion.Exchange(_eu, _us);
        Put(_us, key, "4");
        ModelRegion.Exchange(_eu, _us);
    }
}
