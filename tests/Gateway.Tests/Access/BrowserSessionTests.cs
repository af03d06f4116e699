using System.Net;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Quorate.Core.StateMachine.Access;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Security.Access;

namespace Quorate.Gateway.Tests.Access;

[Trait("Category", "Slow")]
public sealed class BrowserSessionTests : IAsyncLifetime
{
    private static readonly string[] Settings = ["--Auth:Mode=Tokens", "--Auth:Groups:staff=viewer"];

    private readonly CapturedLog _log = new();
    private ClusterFixture _first = null!;

    public async Task InitializeAsync() => _first = await ClusterFixture.StartAsync(_log.AddTo, Settings);

    public Task DisposeAsync() => _first.DisposeAsync();

    [Fact]
    public async Task SignOut_WithoutAQuorum_AppliesHereAtOnce_AndElsewhereLater()
    {
        await using var second = await ClusterFixture.JoinAsync(_first, Settings);
        using var browser = await SignInAsync(second);
        using var other = await SignInAsync(second);
        using var copy = browser.Copy();
        await browser.PostAsync(_first, Routes.SignIn, [new("token", _first.Token!)]);
        Assert.Equal(HttpStatusCode.OK, await copy.StatusAsync(_first));
        foreach (var node in _first.Nodes)
        {
            node.Stop();
        }

        await Eventually.HoldsAsync(() => !_first.Cluster.HasLeader);
        Assert.EndsWith("local_sign_out", await browser.PostAsync(_first, Routes.SignOut));
        Assert.Equal(HttpStatusCode.Unauthorized, await copy.StatusAsync(_first));
        Assert.Contains("The session of 'admin' was signed out.", _log.Text);
        var missed = _first.Service<AccessDirectory>().Issue("admin", "", null).Token;
        using var unknown = new ApiClient(_first.Address, token: missed);
        (await unknown.GetAsync(Routes.Limits)).Problem(HttpStatusCode.ServiceUnavailable, ErrorCodes.NoQuorum);

        foreach (var node in _first.Nodes)
        {
            node.Start();
        }

        await Revocation.WaitAsync(() => copy.StatusAsync(second));
        Assert.Equal(HttpStatusCode.OK, await other.StatusAsync(second));
    }

    [Fact]
    public async Task SessionOfAProvider_HasTheRolesOfItsGroups_UntilItsSignOut()
    {
        var until = DateTimeOffset.UtcNow.AddHours(1);
        var session = new SignedIn("ada", "oidc", ["admin"], until)
        {
            Groups = _first.Service<GroupRoles>().Pack(["staff"]),
        };
        var format = _first.Service<IOptionsMonitor<CookieAuthenticationOptions>>().Get("Cookies").TicketDataFormat;
        using var browser = new TestBrowser { Session = format.Protect(new(session.ToPrincipal(), "Cookies")) };
        using var copy = browser.Copy();
        Assert.Equal(["viewer"], await browser.RolesAsync(_first));

        await browser.PostAsync(_first, Routes.SignOut);
        await EndedSessions.Records.TryPutAsync(_first.Cluster, "expired", new(until.AddDays(-1)), 0, default);
        await _first.RestartAsync();

        Assert.Equal(HttpStatusCode.Unauthorized, await copy.StatusAsync(_first));
        await Eventually.HoldsAsync(() => EndedSessions.Records.Read(_first.Cluster).Values.ToList() is [var only]
            && (only.Value.At - until).TotalMinutes is > 0 and < 10);
    }

    [Fact]
    public async Task NewKey_WorksAtTheFirstRequest_OrGets503()
    {
        var links = new FakeSlowLinks();
        await using var lagging = await ClusterFixture.JoinAsync(
            _first, services => services.AddSingleton(links.To(_first)), Settings);
        lagging.UseProductionTimeout();
        links.StopAfter(lagging.Cluster.AppliedIndex.Value);
        await using var newest = await ClusterFixture.JoinAsync(_first, Settings);
        using var browser = await SignInAsync(newest);

        Assert.Equal(HttpStatusCode.OK, await browser.StatusAsync(_first));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await browser.StatusAsync(lagging));
        lagging.UseLongTimeout();
        links.Resume(lagging.Cluster);
        Assert.Equal(HttpStatusCode.OK, await browser.StatusAsync(lagging));
    }

    [Fact]
    public async Task NewCredential_AtALaggingGateway_IsUnchecked_UntilItHasCaughtUp()
    {
        var links = new FakeSlowLinks();
        var log = new CapturedLog();
        await using var lagging = await ClusterFixture.JoinAsync(
            _first, services => log.AddTo(services.AddSingleton(links.To(_first))), Settings);
        using var earlier = await SignInAsync(_first);
        Assert.Equal(HttpStatusCode.OK, await earlier.StatusAsync(lagging));
        lagging.UseProductionTimeout();
        links.StopAfter(lagging.Cluster.AppliedIndex.Value);
        using var http = new HttpClient { BaseAddress = _first.Address };
        var admin = new Quorate.Client.QuorateClient(http, _first.Token);
        var issued = await admin.IssueTokenAsync("admin");
        using var browser = new TestBrowser();
        await browser.PostAsync(_first, Routes.SignIn, [new("token", issued.Token)]);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, await browser.StatusAsync(lagging));
        Assert.Contains("could not be checked. This gateway lags", log.Text);
        Assert.DoesNotContain("no longer exists", log.Text);
        foreach (var name in new[] { "admin", "unknown" })
        {
            KeyValuePair<string, string>[] form = [new("name", name), new("password", "wrong")];
            Assert.EndsWith("wrong=unchecked", await earlier.PostAsync(lagging, Routes.SignInPassword, form));
        }

        lagging.UseLongTimeout();
        links.Resume(lagging.Cluster);
        Assert.Equal(HttpStatusCode.OK, await browser.StatusAsync(lagging));
        await admin.RevokeTokenAsync(issued.Id);
        await Revocation.WaitAsync(() => browser.StatusAsync(lagging));
    }

    [Fact]
    public async Task SignOut_WithoutTheKeyOfTheCookie_ReportsThatTheSessionRemains()
    {
        using var browser = await SignInAsync(_first);
        var cookie = System.Buffers.Text.Base64Url.DecodeFromChars(browser.Session);
        Guid.NewGuid().ToByteArray().CopyTo(cookie, 4);
        using var ofOtherKey = new TestBrowser { Session = System.Buffers.Text.Base64Url.EncodeToString(cookie) };

        Assert.EndsWith("wrong=session_not_ended", await ofOtherKey.PostAsync(_first, Routes.SignOut));
        Assert.Contains("A sign-out ended no session", _log.Text);
        Assert.Equal(Routes.SignIn, await browser.PostAsync(_first, Routes.SignOut));
    }

    [Fact]
    public async Task ExpiredKey_StaysShared_WhileASettingNeedsIt()
    {
        var longAgo = DateTimeOffset.UtcNow.AddDays(-300);
        var key = _first.Service<IKeyManager>().CreateNewKey(longAgo, longAgo.AddDays(90)).KeyId;
        await _first.Service<SharedKeys>().CatchUpAsync();
        Assert.False(IsShared());

        var payload = _first.Service<IDataProtectionProvider>().CreateProtector("test").Protect([]);
        key.ToByteArray().CopyTo(payload, 4);
        var stored = System.Buffers.Text.Base64Url.EncodeToString(payload);
        await new SharedRecords<string>(RecordBudget.Systems).TryPutAsync(_first.Cluster, "old", stored, 0, default);
        await _first.Service<SharedKeys>().CatchUpAsync();
        Assert.True(IsShared());

        bool IsShared() => _first.Cluster.Peek(state => state.Access.Get(AccessKind.GatewayKey, $"{key}")) is not null;
    }

    [Fact]
    public async Task Rejections_NameTheirCauses_AndNoSecret()
    {
        using var browser = new TestBrowser();
        await browser.PostAsync(_first, Routes.SignIn, [new("token", _first.Token + "x")]);
        await browser.PostAsync(_first, Routes.SignInPassword, [new("name", "hunter2"), new("password", "hunter2")]);
        await browser.PostAsync(_first, Routes.SignInPassword, [new("name", "admin"), new("password", "hunter2")]);
        await browser.SendAsync(new(_first.Address, $"{Routes.SignIn}/hunter2"));

        Assert.Matches("(?s)secret of token.*does not exist.*'admin' has no password.*link was used", _log.Text);
        Assert.DoesNotContain("hunter2", _log.Text);
        Assert.DoesNotContain(_first.Token!.Split('_')[^1], _log.Text);
    }

    private async Task<TestBrowser> SignInAsync(ClusterFixture gateway)
    {
        var browser = new TestBrowser();
        Assert.Equal("/", await browser.PostAsync(gateway, Routes.SignIn, [new("token", _first.Token!)]));
        return browser;
    }
}
