using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Quorate.Client;
using Quorate.Contracts;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Security.Access;

namespace Quorate.Gateway.Tests.Access;

/// <summary>A gateway whose callers sign in.</summary>
[Trait("Category", "Slow")]
public sealed class AccessTests : IAsyncLifetime
{
    private static readonly JsonElement Value = JsonSerializer.SerializeToElement("value");

    private readonly List<IDisposable> _clients = [];
    private ClusterFixture _cluster = null!;
    private QuorateClient _admin = null!;

    public async Task InitializeAsync()
    {
        _cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Auth:FailuresPerMinute=1000000");
        _admin = With(_cluster.Token);
    }

    public async Task DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Grant_OfAPrefix_ShowsAndChangesThatAlone()
    {
        await _admin.PutRoleAsync("orders", [new(AccessAreas.Keys, AccessLevels.Write, "orders/"), new(AccessAreas.Locks, AccessLevels.Read, "orders/")]);
        var developer = With(await TokenAsync("developer of orders", "orders"));
        await _admin.PutKeyAsync("orders/1", Value);
        await _admin.PutKeyAsync("payroll/1", Value);

        Assert.Equal("orders/1", Assert.Single((await developer.ListKeysAsync()).Items).Key);
        await developer.PutKeyAsync("orders/2", Value);
        await AssertForbiddenAsync(() => developer.GetKeyAsync("payroll/1"));
        await AssertForbiddenAsync(() => developer.ListKeysAsync("pay"));
        await AssertForbiddenAsync(() => developer.PutKeyAsync("payroll/2", Value));
        await AssertForbiddenAsync(() => developer.ListQueuesAsync());
        await AssertForbiddenAsync(() => developer.PutRoleAsync("more", [new(AccessAreas.Everything, AccessLevels.Manage)]));

        using var http = Http(await TokenAsync("developer of orders", "orders"));
        var parts = new[]
        {
            """{"then":[{"op":"put","key":"orders/3","value":1},{"op":"put","key":"payroll/3","value":1}]}""",
            """{"then":[{"op":"add","counter":"c","delta":1}]}""",
            """{"then":[{"op":"publish","topic":"t","payload":1}]}""",
            """{"then":[{"op":"put","collection":"c","key":"orders/1","value":1}]}""",
            """{"then":[{"op":"release","lock":"orders/l","owner":"me","fencingToken":1}]}""",
            """{"compare":[{"key":"payroll/1","exists":true}],"then":[]}""",
            """{"then":[{"op":"get","key":"payroll/1","collection":null}]}""",
        };
        foreach (var part in parts)
        {
            using var answer = await http.PostAsync(Routes.Transactions, new StringContent(part, new MediaTypeHeaderValue("application/json")));
            Assert.True(answer.StatusCode == HttpStatusCode.Forbidden, part + await answer.Content.ReadAsStringAsync());
        }

        Assert.Equal(2, (await developer.ListKeysAsync()).Items.Count);
    }

    /// <summary>Two prefixes of locks and events, and nothing else.</summary>
    [Fact]
    public async Task Grant_OfSeveralPrefixes_ShowsItsPartOfTopicsReplayAndWaits()
    {
        await _admin.PutRoleAsync("two", [.. new[] { "a/", "b/" }.SelectMany(prefix => new[] { AccessAreas.Locks, AccessAreas.Events }.Select(area => new AccessGrant(area, AccessLevels.Read, prefix)))]);
        var token = await TokenAsync("two", "two");
        foreach (var name in (string[])["a/1", "b/1", "c/1"])
        {
            await _admin.AcquireLockAsync(name, new AcquireLockRequest("holder", TtlMs: 600_000));
            _ = _cluster.Api.PostAsync($"{Routes.Lock(name)}/acquire", """{"owner":"waiter","waitMs":60000}""");
            await _admin.PublishEventAsync(name, Value);
        }

        await Eventually.HoldsAsync(async () => (await _cluster.Api.GetAsync(Routes.WaitGraph))["edges"].GetArrayLength() == 3);
        using var http = Http(token);
        Assert.Equal(["a/1", "b/1"], Names(await http.GetFromJsonAsync<JsonElement>(Routes.WaitGraph), "edges", "lock"));
        Assert.Equal(["a/1", "b/1"], Names(await http.GetFromJsonAsync<JsonElement>(Routes.Events), "items", "topic"));
        await using var hub = new HubConnectionBuilder().WithUrl(new Uri(_cluster.Address, Routes.Hub), options => options.AccessTokenProvider = () => Task.FromResult<string?>(token)).Build();
        await hub.StartAsync();
        await foreach (var message in hub.StreamAsync<JsonElement>("Subscribe", new[] { Topics.Locks }, null))
        {
            var payload = message.GetProperty("payload");
            if (message.GetProperty("kind").GetString() == LiveKinds.Snapshot)
            {
                Assert.Equal(["a/1", "b/1"], Names(payload, "items", "name"));
                Assert.Equal(2, payload.GetProperty("total").GetInt64());
                await _admin.AcquireLockAsync("c/2", new AcquireLockRequest("holder", TtlMs: 600_000));
                await _admin.AcquireLockAsync("a/2", new AcquireLockRequest("holder", TtlMs: 600_000));
                continue;
            }

            Assert.DoesNotContain("c/2", payload.GetRawText(), StringComparison.Ordinal);
            if (payload.GetRawText().Contains("a/2", StringComparison.Ordinal))
            {
                break;
            }
        }

        foreach (var topic in Topics.All.Where(topic => topic != Topics.Locks))
        {
            await Assert.ThrowsAsync<HubException>(async () => await hub.StreamAsync<JsonElement>("Subscribe", new[] { topic }, null).FirstAsync());
        }
    }

    private static string[] Names(JsonElement answer, string list, string member) => [.. answer.GetProperty(list).EnumerateArray().Select(item => item.GetProperty(member).GetString()!).Order(StringComparer.Ordinal)];

    [Fact]
    public async Task Token_ThatIsRevoked_EndsAtOnceWithWhatItHasOpen()
    {
        var issued = await IssueAsync("viewer", "viewer");
        var viewer = With(issued.Token);
        await viewer.ListKeysAsync();
        using var http = Http(issued.Token);
        using var watched = await http.GetAsync(Routes.WatchKeys, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(HttpStatusCode.OK, watched.StatusCode);
        var reading = watched.Content.ReadAsStringAsync();

        await _admin.RevokeTokenAsync(issued.Id);

        Assert.Equal(ErrorCodes.Unauthorized, (await Assert.ThrowsAsync<QuorateException>(() => viewer.ListKeysAsync())).Code);
        Assert.IsNotType<TimeoutException>(await Assert.ThrowsAnyAsync<Exception>(() => reading.WaitAsync(Eventually.Deadline)));
    }

    [Fact]
    public async Task SignIn_WithRolesOfAProvider_EndsWithItsTimeAndWhenARoleChanges()
    {
        await _admin.PutRoleAsync("watcher", [new(AccessAreas.Keys, AccessLevels.Read)]);
        var tickets = _cluster.Service<ConsoleTickets>();
        using var lasting = Http(tickets.For(new SignedIn("ada", "jwt:issuer", ["watcher"], DateTimeOffset.UtcNow.AddDays(100))));
        Assert.Equal(["watcher"], (await lasting.GetFromJsonAsync<IdentityView>(Routes.Identity, ContractJson.Options))!.Roles);
        using var watched = await lasting.GetAsync(Routes.WatchKeys, HttpCompletionOption.ResponseHeadersRead);
        var staying = watched.EnsureSuccessStatusCode().Content.ReadAsStringAsync();

        await Eventually.SetUpWithinLeaseAsync(2000, async ms =>
        {
            using var brief = Http(tickets.For(new SignedIn("ada", "jwt:issuer", ["watcher"], DateTimeOffset.UtcNow.AddMilliseconds(ms))));
            using var ending = await brief.GetAsync(Routes.WatchKeys, HttpCompletionOption.ResponseHeadersRead);
            if (ending.StatusCode == HttpStatusCode.Unauthorized)
            {
                return false;
            }

            var reading = ending.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
            await Assert.ThrowsAnyAsync<HttpRequestException>(() => reading.WaitAsync(Eventually.Deadline));
            Assert.Equal(HttpStatusCode.Unauthorized, (await brief.GetAsync(Routes.Identity)).StatusCode);
            return true;
        });

        Assert.False(staying.IsCompleted);
        await _admin.PutRoleAsync("watcher", []);
        await Assert.ThrowsAnyAsync<HttpRequestException>(() => staying.WaitAsync(Eventually.Deadline));
        Assert.Equal(HttpStatusCode.Forbidden, (await lasting.GetAsync(Routes.WatchKeys)).StatusCode);
    }

    [Fact]
    public async Task Feed_OverLongPolling_TellsNoMoreThanOverASocket()
    {
        await _admin.PutRoleAsync("orders", [new(AccessAreas.Keys, AccessLevels.Read, "orders/")]);
        var token = await TokenAsync("poller", "orders");
        await using var hub = new HubConnectionBuilder().WithUrl(new Uri(_cluster.Address, Routes.Hub), http =>
        {
            http.Transports = HttpTransportType.LongPolling;
            http.AccessTokenProvider = () => Task.FromResult<string?>(token);
        }).Build();
        await hub.StartAsync();

        await Assert.ThrowsAsync<HubException>(async () => await hub.StreamAsync<JsonElement>("Subscribe", new[] { Topics.KvWatch, Topics.Locks }, null).FirstAsync());
        Assert.Equal("kv:orders/", (await hub.StreamAsync<JsonElement>("Subscribe", new[] { "kv:orders/" }, null).FirstAsync()).GetProperty("topic").GetString());
    }

    [Fact]
    public async Task Changes_OfACollection_NeedOnlyThePermissionToReadIt()
    {
        await _admin.CreateCollectionAsync("notes");
        await _admin.CreateCollectionAsync("secrets");
        await _admin.PutRoleAsync("notes", [new(AccessAreas.Documents, AccessLevels.Read, "notes")]);
        var token = await TokenAsync("follower", "notes");
        using var http = new HttpClient { BaseAddress = _cluster.Address };
        var client = new QuorateClient(http, token);
        await using var hub = new HubConnectionBuilder()
            .WithUrl(new Uri(_cluster.Address, Routes.Hub), options => options.AccessTokenProvider = () => Task.FromResult<string?>(token))
            .Build();
        await hub.StartAsync();

        var position = (await client.GetDocumentChangesAsync("notes")).Position;
        Assert.Empty((await client.WatchDocumentChangesAsync("notes", position).FirstAsync()).Items);
        Assert.Empty((await hub.StreamAsync<DocumentChanges>("WatchDocumentChanges", "notes").FirstAsync()).Items);

        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, client.GetDocumentChangesAsync("secrets"));
        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, client.WatchDocumentChangesAsync("secrets").FirstAsync().AsTask());
        var denied = await Assert.ThrowsAsync<HubException>(
            () => hub.StreamAsync<DocumentChanges>("WatchDocumentChanges", "secrets").FirstAsync().AsTask());
        Assert.Contains(ErrorCodes.Forbidden, denied.Message);
    }

    [Fact]
    public async Task Administrator_IsNotRemovedByWhoeverManagesAccessAlone()
    {
        await _admin.PutRoleAsync("clerk", [new(AccessAreas.Access, AccessLevels.Manage)]);
        var clerk = With(await TokenAsync("clerk", "clerk"));

        await AssertForbiddenAsync(() => clerk.DeleteAccountAsync("admin"));
        await AssertForbiddenAsync(() => clerk.PutAccountAsync("admin", []));
        await AssertForbiddenAsync(() => clerk.IssueTokenAsync("admin"));
        await clerk.PutAccountAsync("new", []);
    }

    /// <summary>A gateway that starts would make an administrator of the account again.</summary>
    [Fact]
    public async Task Administrator_WhoWasDeleted_IsNotMadeAnewByWhoeverManagesAccessAlone()
    {
        await _admin.PutRoleAsync("clerk", [new(AccessAreas.Access, AccessLevels.Manage)]);
        var (clerk, second) = (With(await TokenAsync("clerk", "clerk")), With(await TokenAsync("second", "admin")));
        await _cluster.Service<IEnumerable<IHostedService>>().OfType<FirstAccount>().Single().StopAsync(default);
        await second.DeleteAccountAsync("admin");

        await AssertForbiddenAsync(() => clerk.PutAccountAsync("admin", []));
        await second.PutAccountAsync("admin", []);
        await AssertForbiddenAsync(() => clerk.IssueTokenAsync("admin"));
        await AssertForbiddenAsync(() => clerk.InviteAsync("admin"));
    }

    [Fact]
    public async Task TokenOfTheGateway_RevokedOrLost_IsReplaced()
    {
        var former = _cluster.Token!;
        await _admin.RevokeTokenAsync(former.Split('_')[1]);
        await Eventually.HoldsAsync(() => _cluster.Token != former);
        Assert.Single((await With(_cluster.Token).GetAccountAsync("admin")).Tokens);

        File.Delete($"{GatewayConfiguration.DataDirectory(_cluster.Service<IConfiguration>())}/admin-token");
        await _cluster.RestartAsync();

        // The gateway revokes the lost token after it has written the new one.
        await Eventually.HoldsAsync(async () => (await With(_cluster.Token).GetAccountAsync("admin")).Tokens.Count == 1);
    }

    [Fact]
    public async Task Page_WithoutACookie_AsksWhoItIsAndTheLinkLetsInOnce()
    {
        using var handler = new HttpClientHandler { AllowAutoRedirect = false };
        using var browser = new HttpClient(handler) { BaseAddress = _cluster.Address };
        Assert.Equal("/sign-in?to=%2Flocks", (await browser.GetAsync("/locks")).Headers.Location?.OriginalString);
        Assert.Contains("sign-in-token", await browser.GetStringAsync(Routes.SignIn), StringComparison.Ordinal);
        var link = _cluster.Service<ISignInLinks>().MakeLink();

        Assert.Equal("/", (await browser.GetAsync(link)).Headers.Location?.OriginalString);

        Assert.Equal(HttpStatusCode.OK, (await browser.GetAsync("/locks")).StatusCode);
        Assert.Equal("admin", (await browser.GetFromJsonAsync<IdentityView>(Routes.Identity, ContractJson.Options))!.Account);
        using var second = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = _cluster.Address };
        Assert.Equal("/sign-in?wrong=token", (await second.GetAsync(link)).Headers.Location?.OriginalString);
        await browser.PostAsync(Routes.SignOut, null);
        Assert.Equal(HttpStatusCode.Redirect, (await browser.GetAsync("/locks")).StatusCode);
    }

    private static async Task AssertForbiddenAsync(Func<Task> act) => Assert.Equal(ErrorCodes.Forbidden, (await Assert.ThrowsAsync<QuorateException>(act)).Code);

    private async Task<string> TokenAsync(string account, string role) => (await IssueAsync(account, role)).Token;

    private async Task<IssueTokenResponse> IssueAsync(string account, string role)
    {
        await _admin.PutAccountAsync(account, [role]);
        return await _admin.IssueTokenAsync(account);
    }

    [Fact]
    public async Task WrongMethod_IsReportedAsSuch_AndAnUnknownPageLeadsToSignIn()
    {
        using var admin = Http(_cluster.Token);
        using var stranger = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = _cluster.Address };
        using var options = new HttpRequestMessage(HttpMethod.Options, "/api/v1/kv/x");

        Assert.Equal(HttpStatusCode.MethodNotAllowed, (await admin.PatchAsync("/api/v1/kv/x", null)).StatusCode);
        Assert.Contains("PUT", (await admin.SendAsync(options)).Content.Headers.Allow);
        Assert.Equal(HttpStatusCode.Unauthorized, (await stranger.PatchAsync("/api/v1/kv/x", null)).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await stranger.GetAsync("/unknown")).StatusCode);
        stranger.DefaultRequestHeaders.Accept.ParseAdd("text/html");
        Assert.Equal("/sign-in?to=%2Funknown", (await stranger.GetAsync("/unknown")).Headers.Location?.OriginalString);
    }

    [Fact]
    public async Task UnknownPage_WithTheSessionOfARevokedToken_LeadsToSignIn()
    {
        var issued = await IssueAsync("leaver", "viewer");
        using var browser = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = _cluster.Address };
        browser.DefaultRequestHeaders.Accept.ParseAdd("text/html");
        await browser.PostAsync(Routes.SignIn, new FormUrlEncodedContent([new("token", issued.Token)]));
        Assert.Equal(HttpStatusCode.NotFound, (await browser.GetAsync("/unknown")).StatusCode);

        await _admin.RevokeTokenAsync(issued.Id);

        await Eventually.HoldsAsync(async () => (await browser.GetAsync("/unknown")).StatusCode == HttpStatusCode.Redirect);
    }

    private HttpClient Http(string? token)
    {
        var http = new HttpClient { BaseAddress = _cluster.Address };
        http.DefaultRequestHeaders.Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token);
        return http;
    }

    private QuorateClient With(string? token)
    {
        var http = new HttpClient { BaseAddress = _cluster.Address };
        _clients.Add(http);
        return new QuorateClient(http, token);
    }
}
