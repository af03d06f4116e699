using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Model;

/// <summary>Old failures never read as new ones, and never hide them.</summary>
public class FailureWordsTests
{
    private static readonly DateTimeOffset Now = SettableClock.Start;
    private static readonly RecentFailures Old = new(Now.AddDays(-20), HasStopped: true);

    private static readonly RecentFailures Wave = new(Now, HasStopped: false)
    {
        NewSince = Now.AddMinutes(-24),
        NewCount = 221,
    };

    [Theory]
    [InlineData(Text.English, "bull:mail has 90 failed jobs, the last 20 days ago", "bull:mail has new failed jobs")]
    [InlineData(Text.Chinese, "bull:mail 有 90 个失败作业，最近一次在 20 天前", "bull:mail 新近有失败作业")]
    public void Title_SaysThatJobsAreFailing_OnlyWhileTheyAre(string language, string old, string failing)
    {
        var text = new Text(new SettableClock()) { Language = language };

        Assert.Equal(old, text.Title(Failed("bull:mail", Old).AsGroup()));
        Assert.Equal(failing, text.Title(Failed("bull:mail", Wave).AsGroup()));
        Assert.NotEqual(failing, text.Title(Failed("bull:mail", null).AsGroup()));
    }

    [Theory]
    [InlineData(ProblemKinds.JobsFailed)]
    [InlineData(ProblemKinds.DeadLetters)]
    [InlineData(ProblemKinds.RunsFailed)]
    [InlineData(ProblemKinds.RunsStuck)]
    public void ChineseSentence_HasTheTimes(string kind)
    {
        var text = new Text(new SettableClock()) { Language = Text.Chinese };

        Assert.EndsWith("最近一次失败在 20 天前。", text.Of(Failed("q", Old) with { Kind = kind }));
        Assert.EndsWith("内新增 221 次失败。", text.Of(Failed("q", Wave) with { Kind = kind }));
    }

    [Fact]
    public void SingleFailure_LongAgo_HasItsAge_AndNoDuration()
    {
        var text = new Text(new SettableClock());
        var at = Now.AddMinutes(-18);
        var group = Failed("bull:mail", new(at, HasStopped: false) { NewSince = at, NewCount = 1 }).AsGroup();

        Assert.Equal($"bull:mail has 90 failed jobs, the last 18{Format.Space}min ago", text.Title(group));
        Assert.EndsWith("1 new failure", text.Facts(group));
    }

    [Fact]
    public void ChineseEnding_KeepsTheNumberThatRemains()
    {
        var ending = new AlertEnding(AlertEndings.FailuresStopped, "") { Remaining = 1390 };

        Assert.EndsWith("仍保留 1,390 个。", new Text { Language = Text.Chinese }.Of(ending, Failed("q", Wave)));
    }

    [Fact]
    public void RowState_OfAWave_CountsOnlyTheWave()
    {
        var row = new SystemQueue("bull:mail", "bullmq", SystemStates.Alerting, 0, null)
        {
            Problems = [ProblemKinds.JobsFailed],
            Queue = Examples.Queue("mail", dead: 263),
            Failures = Wave,
        };

        Assert.Equal($"failed jobs: 221 new in 24{Format.Space}min", RowWords.Of(row, new Text(), Now));
    }

    private static HealthProblem Failed(string queue, RecentFailures? failures) =>
        new HealthProblem(ProblemKinds.JobsFailed, ProblemSeverities.Warning, $"jobs/{queue}", Now.AddDays(-1), 90, null, "", "")
        {
            Failures = failures,
            IncidentId = queue,
        }.Completed();
}
