using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Systems;

public sealed class HiddenScheduleTests
{
    /// <summary>Hangfire's error can quote the job's arguments.</summary>
    [Fact]
    public void Schedule_WithHiddenPayloads_LosesOnlyTheTextOfItsError()
    {
        var healthy = new JobSchedule("mail", "daily", "Send", DateTimeOffset.UnixEpoch, null) { Cron = "0 3 * * *", TimeZone = "UTC" };
        var failing = healthy with { Cron = null, EveryMs = 1000, Error = "Cannot parse 'card 4242'." };
        var page = TypedResults.Ok(new Page<JobSchedule>([healthy, failing], "next"));

        var hidden = Assert.IsType<Ok<Page<JobSchedule>>>(PayloadViews.Redacted[typeof(Page<JobSchedule>)](page, "policy")).Value!;

        Assert.Equal([healthy, failing with { Error = "(hidden)" }], hidden.Items);
        Assert.Equal("next", hidden.NextCursor);
    }
}
