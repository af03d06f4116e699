using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Regions;

namespace Quorate.Core.Tests.Regions;

/// <summary>A drop carries its collection's strategy, and can arrive before the change that set that strategy.</summary>
public sealed class DropStrategyTests
{
    [Theory]
    [InlineData(ConflictStrategy.Fork, 7, 2, ConflictStatus.Automatic)]
    [InlineData(ConflictStrategy.Manual, 7, 1, ConflictStatus.Open)]
    [InlineData(ConflictStrategy.Fork, 6, 1, ConflictStatus.Automatic)]
    public void Drop_WithANewerStrategy_AppliesItToSurvivingConflicts_FromFormat7(ConflictStrategy strategy, int format, int documents, ConflictStatus status)
    {
        string[] ids = ["ap", "eu", "us"];
        var (ap, eu, us) = (new Region("ap", ids), new Region("eu", ids), new Region("us", ids));
        ap.Replica.Apply(new FormatRaise(format));
        ap.Create("c", ConflictStrategy.LastWriterWins);
        us.Take(ap.News());
        eu.Replica.Advance(10);
        eu.Create("c", strategy);
        eu.Replica.Apply(new CollectionDrop("c"));
        ap.Replica.Advance(20);
        us.Replica.Advance(30);
        ap.Put("c", "k", "from ap");
        us.Put("c", "k", "from us");
        ap.Take(us.News());

        ap.Take(eu.News());

        Assert.Equal(strategy, ap.State.Documents.Get("c")!.Strategy);
        Assert.Equal(documents, ap.Documents("c").Count);
        Assert.Equal(status, ap.OnlyConflict().Status);
    }
}
