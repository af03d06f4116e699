using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.AspNetCore.Identity;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Client;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Access;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Node.Access;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Security.Access;

namespace Quorate.Gateway.Tests.Access;

/// <summary>People with an account here. The end-to-end tests have a real browser.</summary>
[Trait("Category", "Slow")]
public sealed class UserTests : IAsyncLifetime
{
    private const string Password = "correct horse battery";

    private readonly List<IDisposable> _clients = [];
    private ClusterFixture _cluster = null!;
    private QuorateClient _admin = null!;

    public async Task InitializeAsync()
    {
        _cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens");
        await Eventually.HoldsAsync(() => _cluster.Service<OwnToken>().Value is not null);
        _admin = new QuorateClient(Browser(), _cluster.Service<OwnToken>().Value);
        await _admin.PutAccountAsync("ada", ["viewer"]);
    }

    public async Task DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData("/locks?lock=a%2Fb", "&to=%2Flocks%3Flock%3Da%252Fb")]
    [InlineData("/kv?key=%E9%94%81", "&to=%2Fkv%3Fkey%3D%25E9%2594%2581")]
    [InlineData("//other.example/locks", "")]
    [InlineData("/", "")]
    public async Task FailedSignIn_KeepsTheRequestedPage_IfItIsLocal(string page, string expected)
    {
        var byPassword = await SendAsync(
            Browser(), Routes.SignInPassword, ("name", "ada"), ("password", "wrong"), ("to", page));
        var byToken = await SendAsync(Browser(), Routes.SignIn, ("token", "wrong"), ("to", page));

        Assert.Equal($"/sign-in?wrong=password{expected}", byPassword);
        Assert.Equal($"/sign-in?wrong=token{expected}", byToken);
    }

    [Fact]
    public async Task Invited_ChoosesAPasswordOnceAndSignsInWithIt()
    {
        var invitation = await _admin.InviteAsync("ada");
        Assert.NotNull((await _admin.GetAccountAsync("ada")).InvitedUntil);
        var code = invitation.Path.Split('/')[^1];
        var browser = Browser();
        Assert.Contains("password-new", await browser.GetStringAsync(invitation.Path), StringComparison.Ordinal);
        Assert.Equal($"{invitation.Path}?wrong=weak", await SendAsync(browser, Routes.Credentials, ("code", code), ("password", "short")));

        Assert.Equal(Routes.OwnAccount, await SendAsync(browser, Routes.Credentials, ("code", code), ("password", Password)));

        Assert.Equal("ada", await WhoAsync(browser));
        Assert.Equal("/sign-in?wrong=invitation", await SendAsync(Browser(), Routes.Credentials, ("code", code), ("password", Password)));
        var account = await _admin.GetAccountAsync("ada");
        Assert.Equal((true, null), (account.HasPassword, account.InvitedUntil));
        await Eventually.HoldsAsync(async () => (await _admin.ListAuditAsync("ada", "setPassword")).Items.Count > 0);
        var second = Browser();
        Assert.Equal("/locks", await SendAsync(second, Routes.SignInPassword, ("name", "ada"), ("password", Password), ("to", "/locks")));
        Assert.Equal("ada", await WhoAsync(second));

        // Another password ends what the former one opened.
        await SendAsync(second, Routes.Credentials, ("password", Password + "!"));
        Assert.Equal("ada", await WhoAsync(second));
        Assert.Null(await WhoAsync(browser));
        await _admin.DeletePasswordAsync("ada");
        Assert.Null(await WhoAsync(second));
    }

    [Fact]
    public async Task Passkey_OfSomebodyInvited_LetsHimInWithoutAQuorumAndNobodyElse()
    {
        var site = new UriBuilder(_cluster.Address) { Host = "localhost" }.Uri.GetLeftPart(UriPartial.Authority);
        using var phone = new Authenticator(site);
        var code = (await _admin.InviteAsync("ada")).Path.Split('/')[^1];
        Assert.Equal(Routes.OwnAccount, await ShowAsync(Page(), Routes.Credentials, phone.Create, ("code", code), ("label", "phone")));
        var passkey = Assert.Single((await _admin.GetAccountAsync("ada")).Passkeys);
        Assert.Equal("phone", passkey.Label);

        _cluster.UseProductionTimeout();
        foreach (var node in _cluster.Followers.ToList())
        {
            node.Stop();
        }

        var browser = Page();
        Assert.Equal("/locks", await ShowAsync(browser, Routes.SignInPasskey, phone.Get, ("to", "/locks")));
        Assert.Equal("ada", await WhoAsync(browser));

        // Another device, and a page elsewhere that passes on what it was asked. A passkey could be merely new.
        using var other = new Authenticator(site);
        other.Create((await AskAsync(browser, Routes.Credentials)).GetProperty("options"));
        Assert.Equal("/sign-in?wrong=unchecked", await ShowAsync(Page(), Routes.SignInPasskey, other.Get));
        var (asked, fresh) = (await AskAsync(browser, Routes.SignInPasskey), await AskAsync(browser, Routes.SignInPasskey));
        Assert.Equal("/sign-in?wrong=unchecked", await SendAsync(
            Page(), Routes.SignInPasskey, ("credential", phone.Get(asked.GetProperty("options"))), ("state", fresh.GetProperty("state").GetString()!)));

        // Whoever has seen an answer cannot use it again.
        (string, string)[] answer = [("credential", phone.Get(fresh.GetProperty("options"))), ("state", fresh.GetProperty("state").GetString()!)];
        Assert.Equal("/", await SendAsync(Page(), Routes.SignInPasskey, answer));
        Assert.Equal("/sign-in?wrong=passkey", await SendAsync(Page(), Routes.SignInPasskey, answer));

        HttpClient Page()
        {
            var page = Browser();
            page.BaseAddress = new Uri(site);
            page.DefaultRequestHeaders.Add("Origin", site);
            return page;
        }
    }

    [Fact]
    public async Task Password_WrongTooOften_IsNotLookedAtAnyMore_EvenWithoutAQuorum()
    {
        await ChooseAsync("ada");
        await _admin.PutAccountAsync("bob", ["viewer"]);
        await ChooseAsync("bob");
        await using (var other = await ClusterFixture.JoinAsync(_cluster, "--Auth:Mode=Tokens"))
        {
            await LockAsync("ada", "/sign-in?wrong=password");
            await Eventually.HoldsAsync(async () => (await _admin.ListAuditAsync(resource: "access/accounts/ada")).Items.Select(entry => entry.OperationId).ToHashSet().IsSupersetOf(["signIn", "lockOut"]));

            // Told to the other gateways.
            using var there = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = other.Address };
            Assert.Equal("/sign-in?wrong=password", await SendAsync(there, Routes.SignInPassword, ("name", "ada"), ("password", Password)));
            Assert.Equal("/", await SendAsync(there, Routes.SignInPassword, ("name", "bob"), ("password", Password)));
            Assert.InRange((await other.Service<UserStore>().GetLockoutEndDateAsync(new User("ada", null), default))!.Value, DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddMinutes(16));
        }

        _cluster.UseProductionTimeout();
        foreach (var node in _cluster.Followers.ToList())
        {
            node.Stop();
        }

        Assert.Equal("/", await SendAsync(Browser(), Routes.SignInPassword, ("name", "bob"), ("password", Password)));
        await LockAsync("bob", "/sign-in?wrong=unchecked");

        async Task LockAsync(string name, string refusal)
        {
            for (var attempt = 0; attempt < 5; attempt++)
            {
                Assert.Equal(refusal, await SendAsync(
                    Browser(), Routes.SignInPassword, ("name", name), ("password", "wrong")));
            }

            Assert.Equal(refusal, await SendAsync(
                Browser(), Routes.SignInPassword, ("name", name), ("password", Password)));
        }
    }

    [Fact]
    public async Task Password_ReplacedWhileItIsLookedAt_LetsNobodyIn()
    {
        await ChooseAsync("ada");
        var hasher = new SlowHasher();
        await using var other = await ClusterFixture.JoinAsync(_cluster, services => services.AddSingleton<IPasswordHasher<User>>(hasher), "--Auth:Mode=Tokens");
        hasher.Meanwhile = async () =>
        {
            await ChooseAsync("ada");
            await other.Cluster.ReadAsync(state => state.AppliedIndex, default);
        };
        using var browser = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = other.Address };

        Assert.Equal("/sign-in?wrong=password", await SendAsync(browser, Routes.SignInPassword, ("name", "ada"), ("password", Password)));
    }

    [Fact]
    public async Task ChangeOfAccess_IsAnsweredOnceAllHaveHeardOfIt()
    {
        using var answered = new ManualResetEventSlim();
        var wasAnswered = new TaskCompletionSource<bool>();
        _cluster.Cluster.Changed += change => _ = change.Events.Any(each => each is AccessChanged { Name: "bob" }) && wasAnswered.TrySetResult(answered.Wait(300));

        await _cluster.Cluster.ExecuteAsync(new AccessPut(AccessKind.Account, "bob", [], null), WriteOptions.None, default);
        answered.Set();

        Assert.False(await wasAnswered.Task);
    }

    [Fact]
    public async Task Password_FromWhereTooManyFailed_IsNotLookedAt()
    {
        await ChooseAsync("ada");
        await using var other = await ClusterFixture.JoinAsync(_cluster, "--Auth:Mode=Tokens", "--Auth:FailuresPerMinute=2");
        using var browser = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = other.Address };
        Assert.Equal("/", await SendAsync(browser, Routes.SignInPassword, ("name", "ada"), ("password", Password)));
        foreach (var name in (string[])["bob", "eve"])
        {
            Assert.Equal("/sign-in?wrong=password", await SendAsync(browser, Routes.SignInPassword, ("name", name), ("password", Password)));
        }

        Assert.Null(await SendAsync(browser, Routes.SignInPassword, ("name", "ada"), ("password", Password)));
    }

    [Fact]
    public async Task Credentials_OfWhoeverShowedAToken_AreChosenOnlyByWhoMayIssueTokens()
    {
        var viewer = Browser();
        await SendAsync(viewer, Routes.SignIn, ("token", (await _admin.IssueTokenAsync("ada")).Token));
        Assert.Equal("ada", await WhoAsync(viewer));
        Assert.Equal("/sign-in?wrong=invitation", await SendAsync(viewer, Routes.Credentials, ("password", Password)));
        Assert.Equal(HttpStatusCode.Forbidden, (await viewer.DeleteAsync($"{Routes.Account("ada")}/password")).StatusCode);

        var admin = Browser();
        await SendAsync(admin, Routes.SignIn, ("token", _cluster.Service<OwnToken>().Value!));
        Assert.Equal(Routes.OwnAccount, await SendAsync(admin, Routes.Credentials, ("password", Password)));
        Assert.StartsWith("password:", (await admin.GetFromJsonAsync<IdentityView>(Routes.Identity, ContractJson.Options))!.Proof, StringComparison.Ordinal);
    }

    private static async Task<string?> WhoAsync(HttpClient browser)
    {
        using var answer = await browser.GetAsync(Routes.Identity);
        return answer.IsSuccessStatusCode ? (await answer.Content.ReadFromJsonAsync<IdentityView>(ContractJson.Options))!.Account : null;
    }

    /// <summary>Sends a form, and says where the answer leads.</summary>
    private static async Task<string?> SendAsync(HttpClient browser, string path, params (string Name, string Value)[] fields)
    {
        using var form = new FormUrlEncodedContent(fields.Select(field => KeyValuePair.Create(field.Name, field.Value)));
        using var answer = await browser.PostAsync(path, form);
        return answer.Headers.Location?.OriginalString;
    }

    /// <summary>What <c>passkeys.js</c> does: asks what to ask the device for, and sends its answer.</summary>
    private static async Task<string?> ShowAsync(HttpClient page, string path, Func<JsonElement, string> device, params (string Name, string Value)[] fields)
    {
        var asked = await AskAsync(page, path, fields);
        return await SendAsync(page, path, [.. fields, ("credential", device(asked.GetProperty("options"))), ("state", asked.GetProperty("state").GetString()!)]);
    }

    private static async Task<JsonElement> AskAsync(HttpClient page, string path, params (string Name, string Value)[] fields)
    {
        using var form = new FormUrlEncodedContent(fields.Select(field => KeyValuePair.Create(field.Name, field.Value)));
        using var answer = await page.PostAsync(path + Routes.PasskeyOptions, form);
        return await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>();
    }

    private async Task ChooseAsync(string name) =>
        Assert.Equal(Routes.OwnAccount, await SendAsync(Browser(), Routes.Credentials, ("code", (await _admin.InviteAsync(name)).Path.Split('/')[^1]), ("password", Password)));

    private HttpClient Browser()
    {
        var browser = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = _cluster.Address };
        _clients.Add(browser);
        return browser;
    }

    private sealed class SlowHasher : PasswordHasher<User>
    {
        public Func<Task> Meanwhile { get; set; } = () => Task.CompletedTask;

        public override PasswordVerificationResult VerifyHashedPassword(User user, string hashedPassword, string providedPassword)
        {
            Meanwhile().GetAwaiter().GetResult();
            return base.VerifyHashedPassword(user, hashedPassword, providedPassword);
        }
    }
}
