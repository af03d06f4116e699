namespace Quorate.Dashboard.Tests.Pages;

public partial class JobQueuePageTests
{
    [Fact]
    public void Errors_WhileTheGatewayCounts_AreLowerBounds_UntilTheCountIsComplete()
    {
        AnswerErrors(isComplete: false);
        var page = Show(Failed);
        Assert.Equal("≥ 2", Find(page, "job-error-count").TextContent);

        AnswerErrors(isComplete: true);

        Eventually(page, () => Assert.Equal("2", Find(page, "job-error-count").TextContent));
    }

    [Fact]
    public void Errors_KeepTheirPlacesAndHeight_WhileTheUserPointsAtTheJobs()
    {
        AnswerErrors(isComplete: false);
        var page = Show(Failed);
        Find(page, "job-row").Closest(".rows")!.PointerMove();
        JobErrorGroup[] groups =
            [new("new", "c", 9, Now, Now, "4"), new("other", "b", 8, Now, Now, "3"), new("smtp", "a", 2, Now, Now, "1")];
        var path = $"{Routes.OfSystem("shop", "job-failures", Queue)}?state=failed&groupBy=pattern";
        Gateway.Answer("GET", path, new JobFailures(groups, 0, 19, 19, true));

        Eventually(page, () => Assert.Equal(["2", "8"], All(page, "job-error-count").Select(count => count.TextContent)));
        Find(page, "job-row").Closest(".rows")!.PointerLeave();

        Eventually(page, () => Assert.Equal(["9", "8", "2"], All(page, "job-error-count").Select(count => count.TextContent)));
    }
}
