using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Replication;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Tests.Regions.Model;

public sealed partial class UnseenWriteTests
{
    [Fact]
    public void BlobDeletion_AgainstAnUpload_IsShownAsADeletion_AndTheUploadCanBeSelected()
    {
        PutBlob(_eu, "b", content: 1);
        Exchange();
        PutBlob(_us, "b", content: 2);
        _eu.Apply(new BlobDelete("b"));
        Exchange();

        var view = ConflictViews.Of(_eu.State, Assert.Single(_eu.State.Regions.Conflicts.All()));
        Assert.Equal([("eu", true), ("us", false)], view.Versions.Select(version => (version.Region, version.Deleted)));
        Assert.Null(view.Current);

        _eu.Apply(new ConflictResolve(view.Id, ConflictChoice.Region, "us", Expected: view.Rev));
        Exchange();
        Assert.Equal(2UL, _ap.State.Blobs.Get("b")!.Sha256.First);
    }

    [Theory]
    [InlineData(true, 7)]
    [InlineData(false, 0)]
    public void DeletionGuard_HoldsBlobs(bool refuses, int left)
    {
        _us = new ModelRegion("us", Tick, hasGuard: true);
        var ids = Enumerable.Range(0, 10).Select(number => $"b{number}").ToList();
        ids.ForEach(id => PutBlob(_eu, id, content: 1));
        Exchange();
        ids.ForEach(id => _eu.Apply(new BlobDelete(id)));
        ModelRegion.Exchange(All);
        Assert.Equal(7, _us.State.Blobs.Count);

        _us.Apply(refuses ? new DeletionGuardRefuse(SyncEntry.BlobCollection, 10) : new DeletionGuardRelease(SyncEntry.BlobCollection, 10));
        Exchange();

        Assert.Equal(left, _eu.State.Blobs.Count);
    }

    private static void PutBlob(ModelRegion region, string id, ulong content)
    {
        var digest = new Digest(content, 0, 0, 0);
        Assert.IsType<BlobResult.Written>(region.Apply(new BlobPut(id, 1, digest, ChunkList.Of([digest]), "text/plain")));
    }
}
