using Microsoft.Extensions.Configuration;
using Quorate.Gateway.Operations.Notifications;

namespace Quorate.Gateway.Tests.Alerts;

/// <summary>The events of a <c>pagerduty</c> channel, as a stub receives them.</summary>
public sealed class PagerDutyTests : IDisposable
{
    private static readonly DateTimeOffset Now = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly StubPagerDuty _stub = new();

    public void Dispose() => _stub.Dispose();

    [Fact]
    public async Task Incident_IsTriggeredAcknowledgedAndResolved_UnderOneKey_WithItsLink()
    {
        var channel = Channel(_stub.Address());
        Notification[] notifications =
        [
            Of("a", "first"), Of("b", "first"), Of("c", "second"), Of("a", "first") with { IsAcknowledgement = true },
            Of("b", "first", AlertStates.Resolved), Of("test", incident: null),
        ];

        foreach (var notification in notifications)
        {
            Assert.True(await channel.SendAsync(notification, new StoppedClock(Now), default), channel.View.Failure);
        }

        Assert.Equal(
            [
                "trigger quorate-first", "trigger quorate-first", "trigger quorate-second", "acknowledge quorate-first",
                "resolve quorate-first", "trigger quorate-test", "resolve quorate-test",
            ],
            _stub.Events.Select(each => $"{each["event_action"]} {each["dedup_key"]}"));
        var trigger = _stub.Events[0];
        Assert.Equal("https://console.example.org/first", $"{trigger["client_url"]}");
        Assert.Equal("https://console.example.org/first", $"{trigger["links"]![0]!["href"]}");
        Assert.Equal(
            ["mail has dead letters.", "production/eu", "warning", "mail", "dead_letters"],
            ((string[])["summary", "source", "severity", "component", "class"]).Select(name => $"{trigger["payload"]![name]}"));
    }

    [Fact]
    public async Task LongTexts_AreCutToTheLimits()
    {
        var channel = Channel(_stub.Address());
        var text = string.Concat(Enumerable.Repeat("😀", 50_000));

        await channel.SendAsync(
            Of("a", "first") with { Headline = text, Details = [.. Enumerable.Repeat(text, 100)] }, new StoppedClock(Now), default);

        Assert.EndsWith("😀…", $"{Assert.Single(_stub.Events)["payload"]!["summary"]}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task RejectedEvent_IsNotRepeated_AndItsReasonOmitsTheKey()
    {
        var channel = Channel(_stub.Address(new string('f', 32)));

        Assert.False(await channel.SendAsync(Of("a", "first"), new StoppedClock(Now), default));
        Assert.False(await channel.SendAsync(Of("a", "first"), new StoppedClock(Now.AddMinutes(5)), default));

        Assert.Equal((1, Now.AddMinutes(5)), (_stub.Requests, channel.RetryAt));
        Assert.Matches(@"400 .*Unknown routing key \*\*\*""", channel.View.Failure);
        Assert.False(await channel.SendAsync(Of("b", "second"), new StoppedClock(Now.AddMinutes(5)), default));
        Assert.Equal(2, _stub.Requests);
    }

    [Theory]
    [InlineData(429, 30, 90)]
    [InlineData(500, 0, 2)]
    public async Task TemporaryFailure_IsRetriedAfterAPause(int status, int minSeconds, int maxSeconds)
    {
        var channel = Channel(_stub.Address());
        _stub.Status = status;

        Assert.False(await channel.SendAsync(Of("a", "first"), new StoppedClock(Now), default));
        Assert.InRange((channel.RetryAt - Now).TotalSeconds, minSeconds, maxSeconds);
        _stub.Status = null;

        Assert.True(await channel.SendAsync(Of("a", "first"), new StoppedClock(channel.RetryAt), default));
        Assert.Single(_stub.Events);
    }

    private static AlertChannel Channel(string address) => AlertChannels
        .Read(new ConfigurationBuilder().AddCommandLine([$"--Alerts:Channels=a pagerduty {address}"]).Build()).All.Single();

    private static Notification Of(string id, string? incident, string state = AlertStates.Firing)
    {
        const string Message = "mail has dead letters.";
        var problem = new HealthProblem(ProblemKinds.DeadLetters, ProblemSeverities.Warning, "mail", Now, 1, null, Message, "")
        {
            Region = "eu",
        }.Completed();
        var group = new AlertGroup("key", Message, problem, 1, [])
        {
            IncidentId = incident,
            IncidentUrl = incident is null ? null : $"https://console.example.org/{incident}",
        };
        return new(
            [new(id, problem.Kind, state, problem, null) { Environment = "production", Group = group }], Message, [], null, null);
    }
}
