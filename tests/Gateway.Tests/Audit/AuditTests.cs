using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Quorate.Client;
using Quorate.Contracts;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Security.Audit;

namespace Quorate.Gateway.Tests.Audit;

[Trait("Category", "Slow")]
public sealed class AuditTests : IAsyncLifetime
{
    private static readonly JsonElement Value = JsonSerializer.SerializeToElement("secret value");

    private readonly DateTimeOffset _began = DateTimeOffset.UtcNow;
    private ClusterFixture _cluster = null!;
    private HttpClient _http = null!;
    private QuorateClient _admin = null!;

    public async Task InitializeAsync()
    {
        _cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens");
        await SignInAsync();
    }

    private async Task SignInAsync()
    {
        await Eventually.HoldsAsync(() => _cluster.Service<OwnToken>().Value is not null);
        _http = new HttpClient { BaseAddress = _cluster.Address };
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", _cluster.Service<OwnToken>().Value);
        _admin = new QuorateClient(_http);
    }

    public async Task DisposeAsync()
    {
        _http.Dispose();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Write_IsRecordedWithWhoDidItAndWithoutTheValue()
    {
        var written = await _admin.PutKeyAsync("orders/1", Value, reason: "as asked");

        var entry = await FindAsync(resource: "kv/orders%2F1");
        Assert.Equal(("admin", "putKey", "write", "as asked", "127.0.0.1"), (entry.Account, entry.OperationId, entry.Level, entry.Reason, entry.Address));
        Assert.Equal(written.Revision, entry.Revision);
        Assert.NotEmpty(entry.Credential);
        Assert.DoesNotContain("secret value", await _http.GetStringAsync(Routes.AuditExport), StringComparison.Ordinal);
        Assert.Null((await _admin.VerifyAuditAsync()).Problem);
    }

    [Fact]
    public async Task Transaction_IsRecordedWithAllThatItIsAbout()
    {
        var body = new StringContent("""{"then":[{"op":"put","key":"a","value":1},{"op":"add","counter":"c","delta":1}]}""", new MediaTypeHeaderValue("application/json"));
        (await _http.PostAsync(Routes.Transactions, body)).EnsureSuccessStatusCode();

        Assert.Equal(["kv/a", "counters/c"], (await FindAsync(resource: "txn")).Parts);

        (await _cluster.Api.PostAsync(Routes.Batch, """
            {"operations":[{"op":"put","key":"b/1","value":1,"ifRevision":0},{"op":"publish","topic":"news","payload":1},{"op":"dequeue","queue":"q","consumer":"c"}]}
            """)).Ok();
        Assert.Equal(["kv/b%2F1", "events/news", "queues/q"], (await FindAsync(resource: "kv/b%2F1")).Parts);
        Assert.Equal(1, (await _cluster.Api.GetAsync($"{Routes.Audit}?search=NEWS"))["items"].GetArrayLength());
    }

    [Fact]
    public async Task Beginnings_AreRecordedOnce_AndChangesOfAccessAsActs()
    {
        await _admin.CampaignAsync("e", new CampaignRequest("first", TtlMs: 300_000));
        await _admin.CampaignAsync("e", new CampaignRequest("first", TtlMs: 300_000));
        using var part = new ByteArrayContent(new byte[1 << 20]) { Headers = { ContentRange = new(0, (1 << 20) - 1, 2 << 20) } };
        Assert.Equal(HttpStatusCode.Accepted, (await _http.PutAsync(Routes.Blob("half"), part)).StatusCode);
        await _admin.PutRoleAsync("clerk", []);

        await FindAsync(operation: "putRole");
        await FindAsync(operation: "putBlob");
        Assert.Single((await _admin.ListAuditAsync(operation: "campaign")).Items);
        Assert.Equal(["putRole", "issueToken", "putAccount"], _cluster.Service<AuditRecorder>().Logs[0].Before(long.MaxValue, null, []).Select(entry => entry.OperationId));
    }

    [Fact]
    public async Task WithoutAQuorum_NotesWaitBoundedOnDisk_AndAnswersSayHowOldPermissionsAre()
    {
        Assert.Null((await _admin.GetIdentityAsync()).PermissionsAsOf);
        _cluster.UseProductionTimeout();
        _cluster.Followers.ToList().ForEach(node => node.Stop());
        await Eventually.HoldsAsync(() => _cluster.Cluster.Leader is null);
        Assert.InRange((await _admin.GetIdentityAsync()).PermissionsAsOf!.Value, _began, DateTimeOffset.UtcNow);
        Assert.True((await _http.GetAsync(Routes.Kv)).Headers.Contains(Headers.PermissionsAsOf));

        for (var i = 0; i < 5000; i++)
        {
            _cluster.Service<AuditReporter>().Note(new("", "", $"address {i}", "", "", "flood", ""), i % 2 == 0 ? ErrorCodes.Forbidden : AuditReporter.Done, null);
        }

        var (file, counts) = (Path.Combine(_cluster.Service<ClusterOptions>().DataDirectory, "audit", "unreported.json"), new List<int>());
        await Eventually.HoldsAsync(() => File.Exists(file) && (counts = [.. SharedFile.ReadAllText(file).Split("\"Count\":").Skip(1).Select(rest => int.Parse(rest.Split('}')[0], null))]).Sum() == 5000);
        Assert.InRange(counts.Count, 2000, 2101);

        _http.Dispose();
        await _cluster.RestartAsync();
        await SignInAsync();
        await FindAsync(operation: "flood");
        Assert.All((await _admin.ListAuditAsync(operation: "flood", limit: 1000)).Items.CountBy(entry => entry.Revision), report => Assert.InRange(report.Value, 1, 100));
    }

    /// <summary>What stands in no entry of the log by itself.</summary>
    [Fact]
    public async Task RefusalsCopiesAndActsOnNodes_AreRecorded()
    {
        using var stranger = new HttpClient { BaseAddress = _cluster.Address };
        Assert.Equal(HttpStatusCode.Unauthorized, (await stranger.GetAsync(Routes.Kv)).StatusCode);
        await _admin.PutAccountAsync("viewer", ["viewer"]);
        using var http = new HttpClient { BaseAddress = _cluster.Address };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", (await _admin.IssueTokenAsync("viewer")).Token);
        Assert.Equal(HttpStatusCode.Forbidden, (await http.DeleteAsync(Routes.Lock("l"))).StatusCode);
        (await _http.GetAsync(Routes.Backup)).EnsureSuccessStatusCode();
        (await _http.PostAsync(Routes.Election, null)).EnsureSuccessStatusCode();

        Assert.Equal("unauthorized", (await FindAsync(operation: "listKeys")).Result);
        var refused = await FindAsync(account: "viewer");
        Assert.Equal(("forceReleaseLock", "forbidden", "manage", "locks/l"), (refused.OperationId, refused.Result, refused.Level, refused.Resource));
        Assert.Equal(["forbidden", "unauthorized"], _cluster.Service<AuditRecorder>().Logs[2].Before(long.MaxValue, null, []).Select(entry => entry.Result).Order());
        Assert.Equal("done", (await FindAsync(operation: "backup")).Result);
        Assert.Equal("admin", (await FindAsync(operation: "holdElection")).Account);
    }

    [Theory]
    [InlineData(HttpTransportType.WebSockets)]
    [InlineData(HttpTransportType.LongPolling)]
    public async Task RefusalsAtTheHub_AreRecorded(HttpTransportType transport)
    {
        await _admin.PutAccountAsync("idle", []);
        var token = "qrt_1_1";
        await using var hub = new HubConnectionBuilder()
            .WithUrl(new Uri(_cluster.Address, Routes.Hub), transport, options => options.AccessTokenProvider = () => Task.FromResult<string?>(token)).Build();

        await Assert.ThrowsAsync<HttpRequestException>(() => hub.StartAsync());
        Assert.Equal("unauthorized", (await FindAsync(operation: "subscribe")).Result);

        token = (await _admin.IssueTokenAsync("idle")).Token;
        await hub.StartAsync();
        await Assert.ThrowsAsync<HubException>(async () => await hub.StreamAsync<JsonElement>("Subscribe", new[] { Topics.Locks }, null).FirstAsync());
        var refused = await FindAsync(account: "idle");
        Assert.Equal(("subscribe", "forbidden", Topics.Locks), (refused.OperationId, refused.Result, refused.Resource));
    }

    [Fact]
    public async Task CopyOfEverything_WithHeadersThatShouldHideIt_IsRecordedAsWhoItWas()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, Routes.Backup);
        request.Headers.TryAddWithoutValidation("Quorate-Caller", Uri.EscapeDataString("{\"account\":\"bob\",\"address\":\"10.0.0.9\",\"grants\":[]}"));
        request.Headers.TryAddWithoutValidation(Headers.Reason, "a%0Ab");

        (await _http.SendAsync(request)).EnsureSuccessStatusCode();

        Assert.Equal("admin", (await FindAsync(operation: "backup")).Account);
    }

    [Fact]
    public async Task SigningInAndOut_IsRecorded()
    {
        using var browser = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = _cluster.Address };
        await browser.PostAsync(Routes.SignOut, null);
        await browser.GetAsync(_cluster.Service<ISignInLinks>().MakeLink());
        await browser.PostAsync(Routes.SignOut, null);
        await browser.GetAsync($"{Routes.SignIn}/guessed");

        await FindAsync(account: "admin", operation: "signOut");
        await Eventually.HoldsAsync(async () => (await _admin.ListAuditAsync(operation: "signIn")).Items.Count >= 2);
        Assert.Single((await _admin.ListAuditAsync(operation: "signOut")).Items);
        Assert.Equal(["unauthorized", "done"], (await _admin.ListAuditAsync(operation: "signIn")).Items.Select(entry => entry.Result));
    }

    [Fact]
    public async Task Audit_AfterARestart_HasEachEntryOnce()
    {
        await _admin.PutKeyAsync("a", Value);
        await FindAsync(resource: "kv/a");

        _http.Dispose();
        await _cluster.RestartAsync();
        await SignInAsync();
        await _admin.PutKeyAsync("b", Value);
        await FindAsync(resource: "kv/b");

        Assert.Single((await _admin.ListAuditAsync(resource: "kv/a")).Items);
        Assert.Empty((await _admin.ListAuditAsync(result: "missing")).Items);
    }

    private async Task<AuditEntry> FindAsync(string? account = null, string? operation = null, string? resource = null)
    {
        AuditEntry? found = null;
        await Eventually.HoldsAsync(async () => (found = (await _admin.ListAuditAsync(account, operation, resource)).Items.FirstOrDefault()) is not null);
        return found!;
    }
}
