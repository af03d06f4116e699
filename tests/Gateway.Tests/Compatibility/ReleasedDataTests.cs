using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json;
using Quorate.Gateway.Tests.Blobs;

namespace Quorate.Gateway.Tests.Compatibility;

/// <summary>
/// Today's gateway opens the data directory of each release, finds what that release stored, and continues the work that was in progress. When a
/// test fails, fix the product: golden data is never written again. tests/Node.Tests/Golden/writer/workload.py shows what the data contains.
/// </summary>
public sealed class ReleasedDataTests(ReleasedDataFixture releases) : IClassFixture<ReleasedDataFixture>
{
    private const string Api = "/api/v1";

    public static TheoryData<string> Releases => [.. ReleasedData.Releases];

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task State_IsWhatTheReleaseStored(string release)
    {
        var data = releases[release];

        data.AssertSame("cluster-responses.json", data.StateAtStart);
        await AssertBlobsAsync(data, data.Gateway);
        var changedRule = (await data.Admin.GetAsync($"{Api}/alerts/rules"))["items"].EnumerateArray().Single(rule => Text(rule, "name") == "dead_letters");
        Assert.Equal(("info", "Changed advice."), (Text(changedRule, "severity"), Text(changedRule, "advice")));
        await Eventually.HoldsAsync(async () =>
            (await data.Admin.GetAsync($"{Api}/alerts"))["items"].EnumerateArray().Any(alert => Text(alert, "acknowledgedBy") == "admin"));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task ArchiveTimelineAndAudit_AreWhatTheReleaseStored_AlsoAfterNewEntries(string release)
    {
        var data = releases[release];
        var before = (await data.Admin.GetAsync($"{Api}/audit/verification")).Ok()["entries"].GetInt64();

        // The first write migrates and prunes the archive.
        (await data.Admin.PostAsync($"{Api}/annotations", """{"text":"upgraded"}""")).Ok();
        (await data.Admin.PutAsync($"{Api}/kv/audited", """{"value":1}""")).Ok();
        await Eventually.HoldsAsync(async () => (await data.Admin.GetAsync($"{Api}/annotations")).Text.Contains("upgraded", StringComparison.Ordinal));
        await Eventually.HoldsAsync(async () => (await data.Admin.GetAsync($"{Api}/audit?resource=kv/audited"))["items"].GetArrayLength() == 1);

        data.AssertSame("cluster-history.json", await data.ReplayAsync("cluster-history.json", data.Admin));
        var verification = (await data.Admin.GetAsync($"{Api}/audit/verification")).Ok();
        Assert.Null(verification["problem"].GetString());
        Assert.InRange(before, 100, verification["entries"].GetInt64() - 1);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Tokens_KeepTheirRights(string release)
    {
        var data = releases[release];
        var shop = data.Gateway.Api(data.Token("shop"));

        Assert.Equal(data.Token("admin"), data.Gateway.Token);
        Assert.Equal("shop", (await data.Gateway.Api(data.Token("expiring")).GetAsync(Routes.Identity)).Ok()["account"].GetString());
        (await shop.GetAsync($"{Api}/kv/log.config")).Ok();
        (await shop.GetAsync($"{Api}/kv/snapshot.config")).Problem(HttpStatusCode.Forbidden, ErrorCodes.Forbidden);
        (await data.Gateway.Api(data.Token("revoked")).GetAsync(Routes.Identity)).Problem(HttpStatusCode.Unauthorized, ErrorCodes.Unauthorized);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task CookieAndInvitation_SignIn(string release)
    {
        var (gateway, facts) = (releases[release].Gateway, releases[release].Facts);

        Assert.Equal("with-password", await AccountAsync(gateway, Text(facts, "cookie")!));
        Assert.Equal("invited", await SignInAsync(gateway, Routes.Credentials, ("code", Text(facts, "invitation")!), ("password", Text(facts, "password")!)));
    }

    [Theory]
    [InlineData("0.8-ffe40aa3")]
    [InlineData("0.9-3e7beacd")]
    public async Task SessionThatAReleaseSignedOut_StaysEnded(string release)
    {
        var data = releases[release];
        var browser = data.Gateway.Browser();
        browser.DefaultRequestHeaders.Add("Cookie", Text(data.Facts, "signedOutCookie"));

        using var response = await browser.GetAsync(Routes.Identity);

        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task OpenRunsAndProposals_Continue(string release)
    {
        var data = releases[release];
        var proposals = (await data.Admin.GetAsync($"{Api}/proposals"))["items"].EnumerateArray()
            .ToDictionary(item => Text(item, "subject")!, item => item.GetProperty("id"));
        foreach (var place in (string[])["snapshot", "log"])
        {
            // The worker that took the task from the release still has its fencing token.
            var run = $"{Api}/workflows/{place}.orders/runs";
            await CompleteAsync($"{place}.orders", data.Facts.GetProperty("runningTasks").GetProperty(place));
            Assert.Equal("completed", (await data.Admin.GetAsync($"{run}/running"))["status"].GetString());

            await CompleteAsync($"{place}.undo", (await TakeAsync($"{place}.undo")).GetProperty("fencingToken"));
            Assert.Equal("failed", (await data.Admin.GetAsync($"{run}/compensating"))["status"].GetString());

            (await data.Admin.PostAsync($"{Api}/workflows/{place}.waits/runs/waiting/signals/paid", "{}")).Ok();
            Assert.Equal("ship", Text(await TakeAsync($"{place}.waits"), "step"));

            (await data.Gateway.Api(data.Token("voter-2")).PostAsync($"{Api}/proposals/{proposals[$"{place}.pending"]}/vote", """{"agrees":true}""")).Ok();
            Assert.Equal("pending", (await data.Admin.GetAsync($"{Api}/kv/{place}.pending")).Ok()["value"].GetString());
        }

        async Task<JsonElement> TakeAsync(string queue) => (await data.Admin.PostAsync($"{Api}/task-queues/{queue}/take", """{"worker":"new"}""")).Ok()["task"];

        async Task CompleteAsync(string queue, JsonElement token) =>
            (await data.Admin.PostAsync($"{Api}/task-queues/{queue}/complete", $$"""{"fencingToken":{{token}}}""")).Ok();
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task InterruptedRequests_CanBeSentAgain(string release)
    {
        var admin = releases[release].Admin;

        // The bodies are byte for byte those of the writer.
        Assert.Equal(7, (await admin.PostAsync($"{Api}/counters/log.seats/add", """{"delta": 7}""", ("Idempotency-Key", "log.add"))).Ok()["value"].GetInt32());
        Assert.Equal(7, (await admin.GetAsync($"{Api}/counters/log.seats"))["value"].GetInt32());
        (await admin.PostAsync($"{Api}/queues/log.mail/purge", """{"state": "dead"}""")).Ok();

        using var lastByte = new ByteArrayContent("!"u8.ToArray()) { Headers = { ContentRange = new(1 << 20, 1 << 20, (1 << 20) + 1) } };
        var upload = await admin.UploadIdAsync("log.partial");
        var blob = (await admin.SendAsync(HttpMethod.Put, $"{Api}/blobs/log.partial", lastByte, upload))
            .Ok(HttpStatusCode.Created);
        Assert.Equal(Convert.ToHexStringLower(SHA256.HashData([.. Enumerable.Repeat((byte)'p', 1 << 20), (byte)'!'])), blob["sha256"].GetString());
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task CliContext_SignsIn(string release)
    {
        var data = releases[release];
        var file = Path.Combine(data.Unpack("cli"), "home", "contexts.json");
        var contexts = await File.ReadAllTextAsync(file);
        Assert.Contains(Text(data.Facts, "url")!, contexts, StringComparison.Ordinal);
        var address = data.Gateway.Address.GetLeftPart(UriPartial.Authority);
        await File.WriteAllTextAsync(file, contexts.Replace(Text(data.Facts, "url")!, address, StringComparison.Ordinal));

        var value = await ReleasedData.RunCliAsync(Path.GetDirectoryName(file)!, "kv", "get", "log.config", "--context", "golden");

        Assert.Equal(2, JsonElement.Parse(value).GetProperty("limit").GetInt32());
    }

    internal static string? Text(JsonElement item, string member) => item.GetProperty(member).GetString();

    internal static async Task AssertBlobsAsync(ReleasedData data, CompatibilityGateway gateway)
    {
        var http = gateway.Browser();
        http.DefaultRequestHeaders.Authorization = new("Bearer", data.Token("admin"));
        Assert.NotEmpty(data.Facts.GetProperty("blobs").EnumerateObject());
        foreach (var blob in data.Facts.GetProperty("blobs").EnumerateObject())
        {
            Assert.Equal(blob.Value.GetString(), Convert.ToHexStringLower(SHA256.HashData(await http.GetByteArrayAsync($"{Api}/blobs/{blob.Name}"))));
        }
    }

    /// <returns>The account that the new cookie belongs to.</returns>
    internal static async Task<string?> SignInAsync(CompatibilityGateway gateway, string path, params (string Name, string Value)[] fields)
    {
        using var form = new FormUrlEncodedContent(fields.ToDictionary());
        using var response = await gateway.Browser().PostAsync(path, form);
        Assert.DoesNotContain("wrong=", response.Headers.Location!.OriginalString, StringComparison.Ordinal);
        return await AccountAsync(gateway, response.Headers.GetValues("Set-Cookie").Single().Split(';')[0]);
    }

    private static async Task<string?> AccountAsync(CompatibilityGateway gateway, string cookie)
    {
        var browser = gateway.Browser();
        browser.DefaultRequestHeaders.Add("Cookie", cookie);
        return Text(await browser.GetFromJsonAsync<JsonElement>(Routes.Identity), "account");
    }
}
