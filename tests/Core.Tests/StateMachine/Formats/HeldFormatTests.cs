using Quorate.Core.Sequencing;

namespace Quorate.Core.Tests.StateMachine.Formats;

/// <summary>A gateway of format 12 with <c>--format 11</c> on a log backend.</summary>
public sealed class HeldFormatTests
{
    [Theory]
    [InlineData(11, 11)]
    [InlineData(12, 12)]
    [InlineData(null, 12)]
    public void Hold_KeepsAnExistingFormat_ButNotThatOfANewLog(int? founder, int expected)
    {
        var held = new LogPeer(new WriterCard(1, "held", 12, 0), partBytes: 4096) { HeldFormat = 11 };
        if (founder is { } format)
        {
            var first = new LogPeer(new WriterCard(2, "founder", format, 0), partBytes: 4096);
            held.Read(first.Next(TimeSpan.Zero, wallMs: 1000), TimeSpan.Zero, []);
        }

        // Long enough for the log to forget the founder.
        for (var second = 0; second < 200; second++)
        {
            var now = TimeSpan.FromSeconds(second);
            Assert.NotNull(held.Read(held.Next(now, wallMs: 1000 + (second * 1000)), now, []));
        }

        Assert.Equal("held", Assert.Single(held.Log.Writers).Last.Writer.Name);
        Assert.Equal(expected, held.Log.Format);
    }
}
