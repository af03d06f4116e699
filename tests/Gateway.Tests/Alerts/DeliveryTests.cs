using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Alerts;

/// <summary>What each kind of channel sends, without a cluster.</summary>
public sealed class DeliveryTests
{
    private const string Hostile = "x@channel <!here> <at>all</at> [click](http://example.org)\n[resolved] forged";
    private const string Link = "https://console.example.org/runbook#dead_letters";

    [MailFact]
    public async Task Mail_WithAPrivateCa_IsSentOnlyAsTheAddressAllows()
    {
        await using var server = await MailServer.StartAsync();
        var other = Directory.CreateDirectory(Path.Combine(server.Folder, "other")).FullName;
        MailServer.WriteCertificates(other);
        var relay = $"{server.Address}?from=q@example.org&to=ops@example.org";

        Assert.Matches("issuer.*'ca='", (await SendAsync($"mail smtp://{relay}")).Failure);
        Assert.Contains("TLS handshake failed", (await SendAsync($"mail smtp://{relay}&ca={other}/ca.crt")).Failure);
        Assert.Null((await SendAsync($"mail smtp://user:p%40ss+word@{relay}&ca={server.Authority}")).Failure);
        Assert.Null((await SendAsync($"mail smtp://{relay}&tls=unverified")).Failure);
        Assert.Null((await SendAsync($"mail smtp://{relay}&tls=none")).Failure);

        Assert.Equal(["tls=True login=True", "tls=True login=False", "tls=False login=False"], server.Mails.Select(mail => mail.Headers["X-Session"]));
        Assert.Contains(Link, server.Mails[0].TextBody);
    }

    [MailFact]
    public async Task Mail_WithARejectedRecipient_ReachesTheOthers_AndNamesIt()
    {
        await using var server = await MailServer.StartAsync();
        var relay = $"mail smtp://{server.Address}?tls=none&from=q@example.org";

        var partly = await SendAsync($"{relay}&to=gone@example.org,ops+quorate@example.org,+dev@example.org&to=Night+Shift+%3Ca+b@example.org%3E");
        var never = await SendAsync($"{relay}&to=gone@example.org");

        Assert.Equal("ops+quorate@example.org,dev@example.org,a+b@example.org", Assert.Single(server.Mails).Headers["X-To"]);
        Assert.Equal((true, false), (partly.SentAt is not null, never.SentAt is not null));
        Assert.All([partly, never], channel => Assert.Contains("gone@example.org (550", channel.Failure));
    }

    [MailFact]
    public async Task Mail_ThatIsRejected_ReportsTheServersReason_WithoutThePassword()
    {
        await using var server = await MailServer.StartAsync();

        var channel = await SendAsync(
            $"mail smtp://user:p%40ss+word@{server.Address}?from=spam@example.org&to=ops@example.org&ca={server.Authority}");

        Assert.Equal("The mail server returned 554: Sender blocked, password ***", channel.Failure);
    }

    [Theory]
    [InlineData("chat", "channel_is_archived\n", ": channel_is_archived.")]
    [InlineData("chat", "", ".")]
    [InlineData("teams", "<html><style>p{}</style><p>Cannot POST /hooks/T0K3N?sig=a%2Bb%2Fc</p>", ": Cannot POST ***.")]
    [InlineData("webhook", """{"error":"bad a\u002Bb\/c for T0K3N"}""", """: {"error":"bad *** for ***"}.""")]
    [InlineData("grouped-webhook", "Basic dTpodW50ZXIy\r\nis hunter2", ": Basic *** is ***.")]
    [InlineData("alertmanager", "\"start time must be before end time\"", ": \"start time must be before end time\".")]
    public async Task Failure_HasTheReceiversReason_WithoutSecrets(string kind, string body, string reason)
    {
        using var stub = Failing(body);

        var channel = await SendAsync($"{kind} {stub.Url.Replace("//", "//u:hunter2@")}/hooks/T0K3N?sig=a%2Bb%2Fc");

        Assert.Equal($"The receiver returned 403 (Forbidden){reason}", channel.Failure);
    }

    [Fact]
    public async Task LongReason_IsCut_AndNeverWithinASecret()
    {
        const string Secret = "0123456789abcdef";
        using StubHttpServer flood = Failing(new string('x', 100_000)),
            atTheLimit = Failing(new string('x', 290) + Secret + new string('x', 100)),
            atTheBuffersEnd = Failing(new string(' ', (32 << 10) - 10) + Secret);

        Assert.Matches(@"\): x{299}…\.$", (await SendAsync($"chat {flood.Url}/{Secret}")).Failure);
        Assert.DoesNotContain("0123", (await SendAsync($"chat {atTheLimit.Url}/{Secret}")).Failure);
        Assert.DoesNotContain("0123", (await SendAsync($"chat {atTheBuffersEnd.Url}/{Secret}")).Failure);
    }

    [Fact]
    public async Task Webhook_WithAPrivateCa_NeedsTheCaOption()
    {
        var folder = Directory.CreateTempSubdirectory("quorate-ca-").FullName;
        MailServer.WriteCertificates(folder);
        using var certificate = Node.Transport.Certificates.LoadFiles($"{folder}/tls.crt", $"{folder}/tls.key");
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(System.Net.IPAddress.Loopback, 0, port => port.UseHttps(certificate)));
        await using var server = builder.Build();
        server.Run(_ => Task.CompletedTask);
        await server.StartAsync();

        Assert.Contains("'#ca='", (await SendAsync($"webhook {server.Urls.Single()}/hook")).Failure);
        Assert.Null((await SendAsync($"webhook {server.Urls.Single()}/hook#ca={folder}/ca.crt")).Failure);
        Directory.Delete(folder, recursive: true);
    }

    [Theory]
    [InlineData("chat", "/")]
    [InlineData("teams", "/")]
    [InlineData("alertmanager", "/api/v2/alerts")]
    public async Task UsersText_NeverBecomesAMentionOrALink(string kind, string path)
    {
        using var receiver = new Receiver();

        await SendAsync($"{kind} {receiver.Address}");

        var body = JsonElement.Parse(Assert.Single(receiver.Bodies(path)));
        var shown = string.Join(' ', Strings(kind == "alertmanager" ? body[0].GetProperty("annotations") : body));
        Assert.Contains("forged", shown, StringComparison.Ordinal);
        Assert.Contains(Link, shown, StringComparison.Ordinal);
        Assert.All(["@channel", "<!here", "<at", "]("], markup => Assert.DoesNotContain(markup, shown, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("chat", "/")]
    [InlineData("teams", "/")]
    [InlineData("alertmanager", "/api/v2/alerts")]
    public async Task LibraryError_IsSentAsADetail(string kind, string path)
    {
        using var receiver = new Receiver();
        var now = DateTimeOffset.UtcNow;
        var problem = new HealthProblem(ProblemKinds.SystemAway, ProblemSeverities.Critical, "shop", now, null, "Refused @all", "shop is unreachable.", "").Completed();

        await Channel($"{kind} {receiver.Address}").SendAsync(
            new Notification([new("1", problem.Kind, AlertStates.Firing, problem, null)], problem.Message, [], "Check it.", null),
            new StoppedClock(now), default);

        var body = JsonElement.Parse(Assert.Single(receiver.Bodies(path)));
        Assert.Contains(Strings(body), text => text.Contains("Refused @\u200Ball", StringComparison.Ordinal));
    }

    /// <summary>Checks the documented format. Teams itself is not available to tests.</summary>
    [Fact]
    public async Task Teams_ReceivesAnAdaptiveCard_WithOneParagraphPerLine()
    {
        using var receiver = new Receiver();

        await SendAsync($"teams {receiver.Address}");

        var message = JsonElement.Parse(Assert.Single(receiver.Bodies("/")));
        var attachment = message.GetProperty("attachments")[0];
        var card = attachment.GetProperty("content");
        Assert.Equal(
            ["message", "application/vnd.microsoft.card.adaptive", "AdaptiveCard"],
            new[] { message.GetProperty("type"), attachment.GetProperty("contentType"), card.GetProperty("type") }.Select(each => each.GetString()));
        Assert.Equal(2, card.GetProperty("body").GetArrayLength());
        Assert.DoesNotContain('\n', string.Concat(Strings(card)));
    }

    [Theory]
    [InlineData("mail smtp://mail.example.org?from=a@example.org", "'to'")]
    [InlineData("mail smtp://u:secret@mail.example.org?from=a@example.org&to=b@example.org&tls=none", "verified TLS")]
    [InlineData("mail smtp://mail.example.org?from=a@example.org&to=b@example.org&tls=secret", "'tls'")]
    [InlineData("chat https://example.org/secret#ca=/no/such/file", "'ca'")]
    [InlineData("chat example.org/secret", "http://")]
    [InlineData("pagerduty secret", "#routingKey=")]
    [InlineData("pagerduty http://127.0.0.1:1/v2/enqueue#routingKey=secret", "32 characters")]
    [InlineData("pagerduty http://127.0.0.1:1/v2/enqueue#routingKey=secret78901234567890123456789012&cx=1", "unknown option")]
    public void InvalidLine_IsExplained_WithoutItsSecret(string line, string reason)
    {
        var error = Assert.Throws<StartupException>(() => Channel(line));

        Assert.Contains(reason, error.Message);
        Assert.DoesNotContain("secret", error.Message);
    }

    private static StubHttpServer Failing(string body) => new((context, _) =>
    {
        context.Response.StatusCode = 403;
        return body;
    });

    private static AlertChannel Channel(string line) =>
        AlertChannels.Read(new ConfigurationBuilder().AddCommandLine([$"--Alerts:Channels=a {line}"]).Build()).All.Single();

    private static async Task<AlertChannelView> SendAsync(string line)
    {
        var (channel, now) = (Channel(line), DateTimeOffset.UtcNow);
        var problem = new HealthProblem(ProblemKinds.DeadLetters, ProblemSeverities.Warning, "q", now, 1, null, Hostile, Hostile).Completed();
        var alert = new AlertView("1", problem.Kind, AlertStates.Firing, problem, null) { Runbook = Link };
        await channel.SendAsync(new Notification([alert], Hostile, [], Hostile, Link), new StoppedClock(now), default);
        return channel.View;
    }

    private static IEnumerable<string> Strings(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => json.EnumerateObject().SelectMany(member => Strings(member.Value)),
        JsonValueKind.Array => json.EnumerateArray().SelectMany(Strings),
        _ => [json.ToString()],
    };
}
