using System.Collections.Concurrent;
using System.Web;
using Microsoft.Extensions.Configuration;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Alerts;

/// <summary>Receivers that limit their rate, and mail servers that need an OAuth token.</summary>
public sealed class RetryAfterAndOAuthTests
{
    private const string Mail = "?from=q@example.org&to=ops@example.org";

    /// <summary>Far from the real time, so that a date in a response must be compared with the server's clock.</summary>
    private static readonly DateTimeOffset Now = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <param name="retryAfter">Null: a date in 5 minutes.</param>
    [Theory]
    [InlineData(429, "120", 120)]
    [InlineData(503, null, 300)]
    [InlineData(429, "86400", 600)]
    [InlineData(429, "soon", 0)]
    public async Task RetryAfter_DelaysTheNextAttempt_UpToALimit(int status, string? retryAfter, int seconds)
    {
        using var receiver = new StubHttpServer((context, _) =>
        {
            var serverTime = DateTimeOffset.UtcNow;
            context.Response.StatusCode = status;
            context.Response.Headers["Date"] = $"{serverTime:R}";
            context.Response.Headers["Retry-After"] = retryAfter ?? $"{serverTime.AddMinutes(5):R}";
            return "{}";
        });
        var channel = Channel($"chat {receiver.Url}");

        Assert.False(await SendAsync(channel, Now));

        Assert.InRange((channel.RetryAt - Now).TotalSeconds, seconds, seconds + 60);
        Assert.Equal(seconds > 0, channel.View.Failure!.Contains($"waits {seconds} s", StringComparison.Ordinal));
    }

    [Fact]
    public async Task TokenEndpoint_ThatIsUnreachable_IsNamed_WithoutTheSecret()
    {
        var options = $"tokenEndpoint=http://127.0.0.1:{FreePort.Next()}&clientId=id&clientSecret=hunter2";
        var address = ChannelAddress.Parse("mail", $"smtp://127.0.0.1:{FreePort.Next()}{Mail}&{options}");

        var error = await Assert.ThrowsAsync<IOException>(() => new MailToken().GetAsync(address, Now, default));

        Assert.StartsWith("The request to the token endpoint failed", error.Message);
        Assert.DoesNotContain("hunter2", error.Message);
    }

    [MailFact]
    public async Task Mail_SignsInWithAToken_AndRenewsItWhenItIsRejectedOrExpires()
    {
        await using var server = await MailServer.StartAsync();
        var (tokens, forms) = (new ConcurrentQueue<string>(["revoked", "valid", "valid"]), new ConcurrentQueue<string>());
        using var endpoint = new StubHttpServer((context, form) =>
        {
            forms.Enqueue(form);
            context.Response.StatusCode = tokens.TryDequeue(out var token) ? 200 : 401;
            return token is null ? """{"error":"invalid_client","error_description":"Not s&cret."}""" : $$"""{"access_token":"{{token}}","expires_in":600}""";
        });
        var channel = Channel(
            $"mail smtp://{server.Address}{Mail}&ca={server.Authority}&tokenEndpoint={endpoint.Url}&clientId=id&clientSecret=s%26cret&scope=a%20b");

        Assert.False(await SendAsync(channel, Now));
        Assert.Contains("rejected the access token for q@example.org", channel.View.Failure);
        foreach (var minutes in new[] { 0, 5, 10 })
        {
            Assert.True(await SendAsync(channel, Now.AddMinutes(minutes)), channel.View.Failure);
        }

        Assert.Equal(Enumerable.Repeat("tls=True login=True", 3), server.Mails.Select(mail => mail.Headers["X-Session"]));
        var sent = HttpUtility.ParseQueryString(forms.First());
        Assert.Equal(3, forms.Count);
        Assert.Equal(("client_credentials", "id", "s&cret", "a b"), (sent["grant_type"], sent["client_id"], sent["client_secret"], sent["scope"]));
        Assert.False(await SendAsync(channel, Now.AddHours(1)));
        Assert.Contains("invalid_client", channel.View.Failure);
        Assert.DoesNotContain("s&cret", channel.View.Failure);
    }

    [Theory]
    [InlineData("", "&clientId=id&clientSecret=hunter2", "'tokenEndpoint'")]
    [InlineData("", "&clientId=id&clientSecret=hunter2&tokenEndpoint=http://login.example.org", "https://")]
    [InlineData("", "&clientId=id&clientSecret=hunter2&tokenEndpoint=https://login.example.org&tls=none", "verified TLS")]
    [InlineData("u:hunter2@", "&clientId=id&clientSecret=hunter2&tokenEndpoint=https://login.example.org", "both a password")]
    public void InvalidOAuthOptions_AreExplained_WithoutTheSecret(string user, string options, string reason)
    {
        var error = Assert.Throws<StartupException>(() => Channel($"mail smtp://{user}mail.example.org{Mail}{options}"));

        Assert.Contains(reason, error.Message);
        Assert.DoesNotContain("hunter2", error.Message);
    }

    private static AlertChannel Channel(string line) =>
        AlertChannels.Read(new ConfigurationBuilder().AddCommandLine([$"--Alerts:Channels=a {line}"]).Build()).All.Single();

    private static Task<bool> SendAsync(AlertChannel channel, DateTimeOffset now)
    {
        var problem = new HealthProblem(ProblemKinds.DeadLetters, ProblemSeverities.Warning, "q", now, 1, null, "message", "advice").Completed();
        var notification = new Notification(
            [new("1", problem.Kind, AlertStates.Firing, problem, null)], "title", [], "advice", null);
        return channel.SendAsync(notification, new StoppedClock(now), default);
    }
}
