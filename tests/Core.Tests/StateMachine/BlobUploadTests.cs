using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Locks;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>The fences of uploads, and uploads that were abandoned.</summary>
public sealed class BlobUploadTests
{
    private readonly Replica _replica = new();

    public BlobUploadTests() => _replica.Apply(new FormatRaise(FormatTable.Newest));

    [Fact]
    public void Commit_NeedsEveryFenceOfItsParts()
    {
        Fence[] fences = [Acquire("a"), Acquire("b")];
        var commit = new BlobUploadCommit("blob", Start("blob"), 5, BlobSteps.Digest(1)) { Fences = fences };
        _replica.Apply(new BlobUploadAdvance("blob", commit.Number, 0, BlobSteps.Chunks(0, 1)));
        _replica.Apply(new LockForceRelease("b"));

        Assert.Equal(new CommandResult.FenceStale("b", fences[1].Token, null), _replica.Apply(commit));
        Assert.Null(_replica.State.Blobs.Get("blob"));
        Assert.IsType<BlobResult.Written>(_replica.Apply(commit with { Fences = [fences[0]] }));
    }

    [Fact]
    public void Start_AtTheLimit_EndsTheLongestIdleUpload_OnceItIsAbandoned()
    {
        var active = Start("0");
        for (var i = 1; i < BlobLimits.MaxUploads; i++)
        {
            _replica.Advance(1);
            Start($"{i}");
        }

        Assert.IsType<BlobResult.LimitReached>(_replica.Apply(new BlobUploadStart("new", 5, "")));
        _replica.Advance(BlobLimits.IdleUploadMs);
        _replica.Apply(new BlobUploadAdvance("0", active, 0, BlobSteps.Chunks(0, 1)));
        Start("new");

        Assert.NotNull(_replica.State.Blobs.GetUpload("0"));
        Assert.Null(_replica.State.Blobs.GetUpload("1"));
        Assert.Equal(BlobLimits.MaxUploads, _replica.State.Blobs.Uploads.Count());
    }

    private Fence Acquire(string name)
    {
        var result = _replica.Apply(new LockAcquire(name, "me", LockMode.Exclusive, 60_000, 0, null));
        return new Fence(name, Assert.IsType<CommandResult.LockGranted>(result).Hold.Token);
    }

    private long Start(string id) =>
        Assert.IsType<BlobResult.UploadStarted>(_replica.Apply(new BlobUploadStart(id, 5, ""))).Number;
}
