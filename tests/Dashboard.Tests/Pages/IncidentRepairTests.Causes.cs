using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public partial class IncidentRepairTests
{
    private static readonly Text Chinese = new() { Language = Text.Chinese };

    [Fact]
    public void KafkaGroup_BehindAnOpenTransaction_NamesTheProducer_AndNoRecord()
    {
        Attach("kafka");
        var row = Senders with { State = SystemStates.Stalled, Members = 1, StillSince = Examples.Now.AddMinutes(-6) };
        Gateway.List(Routes.SystemRows(SystemFacets.Lag), () => new[] { row });
        var lag = new LagEvidence { State = SystemStates.Stalled, OpenTransactionAt = 5, Partition = 0 };
        var alert = AlertWith(ProblemKinds.ReaderStuck, row.Id, new() { Lag = lag }, SystemCauses.OpenTransaction);

        var page = Show(alert);

        Assert.StartsWith("A producer's transaction is open in partition 0", Find(page, "incident-next-step").TextContent);
        Assert.StartsWith("no advance for", Find(page, "row-note").TextContent);
        Assert.Empty(All(page, "incident-message"));
        Assert.StartsWith("A producer's open transaction blocks senders", new Text().ShortTitle(alert.Problem, false));
        Assert.Contains("生产者", Chinese.Of(alert.Problem));
    }

    [Fact]
    public void Group_ThatNeverCommitted_HasItsOwnTitle()
    {
        var problem = AlertWith(ProblemKinds.ReaderStuck, Senders.Id, new(), SystemCauses.NeverCommitted).Problem;

        Assert.StartsWith("senders has never committed", new Text().ShortTitle(problem, false));
        Assert.Contains("从未提交", Chinese.Of(problem));
    }

    [Fact]
    public void RegularPauses_OfThePeak_AreStated_AndSetTheProposedDelay()
    {
        Attach("kafka");
        Gateway.List(Routes.SystemRows(SystemFacets.Lag), () => new[] { Senders });
        var evidence = new ProblemEvidence { Lag = new() { RegularPauseSeconds = 86_400 } };
        var alert = IncidentExamples.Alert(ProblemKinds.ReaderStuck, Senders.Id) with
        {
            Peak = new(Examples.Now, 3, null, "") { Evidence = evidence },
        };

        Assert.Matches("were regular, and lasted about 1.d", Find(Show(alert), "incident-regular-pauses").TextContent);
        Assert.Contains("很有规律", Chinese.Of(alert.Problem with { Evidence = evidence }));
        Assert.Equal(new(ForMs: 129_600_000), OverrideProposal.Of([alert], null, alert.Problem.Since.AddMinutes(6)).Request);
    }

    [Fact]
    public void Surge_WithoutOtherFailures_HasItsOwnTitleAndFacts()
    {
        var jobs = new JobsEvidence { Failed = 0, Surged = 80 };
        var group = AlertWith(ProblemKinds.JobsFailed, "shop/bull:mail", new() { Jobs = jobs }).Problem.AsGroup();

        Assert.Equal("bull:mail has a surge of expected errors", new Text().Title(group));
        Assert.Equal("shop · 80 failed with expected errors", new Text().Facts(group));
        Assert.Matches("激增.*80", Chinese.Of(group.Items[0]));
    }

    [Fact]
    public void Backlog_OfReservedTasks_SaysHowLongAndWhy()
    {
        ListQueue(new(JobLibraries.Celery, "mail", 0, 0, 0, 0, null, 1) { Reserved = 8 });
        var jobs = new JobsEvidence { WaitMinutes = 12, WaitBasis = JobWaitBases.OldestReserved, Obstacle = JobObstacles.NoJobTaken };

        var page = Show(AlertWith(ProblemKinds.JobsBehind, "shop/bull:mail", new() { Jobs = jobs }));

        Assert.Matches("reserved job for 12.min.*take no job", Find(page, "incident-jobs").TextContent);
        Eventually(page, () => Assert.Contains("reserved", FiguresOf(page)));
    }

    private static AlertView AlertWith(string kind, string subject, ProblemEvidence evidence, string? cause = null)
    {
        var alert = IncidentExamples.Alert(kind, subject);
        return alert with { Problem = alert.Problem with { Evidence = evidence, Cause = cause } };
    }
}
