using System.Net.WebSockets;
using System.Runtime.Versioning;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.Extensions.Configuration;
using Quorate.Core.Regions;
using Quorate.Gateway.Access;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Permissions;
using Quorate.Gateway.Regions;
using Quorate.Node.Commands;
using Quorate.Node.Replication.Regions;
using Quorate.Node.Transport;

namespace Quorate.Gateway.Tests.Access;

/// <summary>How long tokens, links, certificates and the word of another region are good, and for whom.</summary>
[Collection(GuardedFixture.Name)]
public sealed class CredentialTests(GuardedFixture gateways)
{
    private string Data => GatewayConfiguration.DataDirectory(gateways.Plain.Service<IConfiguration>());

    [Fact]
    public async Task Token_RevokedAtOneGateway_LosesItsStreamAtAnotherWithinASecond()
    {
        var (token, buffer) = (await gateways.TokenAsync("listener", "viewer"), new byte[1 << 16]);
        using var hub = new ClientWebSocket();
        await hub.ConnectAsync(new Uri($"ws://{gateways.Strict.Address.Authority}{Routes.Hub}?access_token={token}"), default);
        await SayAsync("""{"protocol":"json","version":1}""");
        Assert.Contains("\"item\"", await SayAsync("""{"type":4,"invocationId":"1","target":"Subscribe","arguments":[["kv"]]}"""), StringComparison.Ordinal);
        var ending = Record.ExceptionAsync(async () =>
        {
            while (hub.State == WebSocketState.Open)
            {
                await hub.ReceiveAsync(buffer, default);
            }
        });

        await gateways.Admin.RevokeTokenAsync(token.Split('_')[1]);

        await ending.WaitAsync(TimeSpan.FromSeconds(1));
        await GuardedFixture.RefusedAsync(ErrorCodes.Unauthorized, gateways.At(gateways.Strict, token).ListKeysAsync());

        async Task<string> SayAsync(string message)
        {
            await hub.SendAsync(Encoding.UTF8.GetBytes(message + '\u001e'), WebSocketMessageType.Text, endOfMessage: true, default);
            return Encoding.UTF8.GetString(buffer, 0, (await hub.ReceiveAsync(buffer, default)).Count);
        }
    }

    [Theory]
    [InlineData(599, "admin")]
    [InlineData(601, null)]
    public void Link_IsGoodForTenMinutes(int seconds, string? account)
    {
        var clock = new SetClock();
        var signIn = new SignIn(gateways.Plain.Service<AccessDirectory>(), gateways.Plain.Service<OwnToken>(), clock);
        var code = signIn.MakeLink().Split('/')[^1];

        clock.Now += TimeSpan.FromSeconds(seconds);

        Assert.Equal(account, signIn.Use(code)?.Account);
    }

    [Theory]
    [InlineData("admin-token")]
    [InlineData("curlrc")]
    [UnsupportedOSPlatform("windows")]
    public void FirstToken_IsForItsOwnerAlone(string file) => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path.Combine(Data, file)));

    [Fact]
    public async Task Certificate_RenewedUnderLoad_IsShownWithoutAFailedRequest()
    {
        var (certs, url) = (Path.Combine(Data, "certs"), $"https://127.0.0.1:{FreePort.Next()}");
        var own = Path.Combine(certs, "localhost");
        var first = Issue();
        await using var gateway = await ClusterFixture.JoinAsync(gateways.Plain, "--Auth:Mode=Tokens", $"--urls={url}", $"--Gateway:Tls={own}");
        var (authority, shown) = (new TlsFiles(own), "");
        using var http = new HttpClient(new HttpClientHandler { ServerCertificateCustomValidationCallback = (_, certificate, _, _) => (shown = certificate!.Thumbprint) != "" && authority.IsTrusted(certificate) });
        (http.DefaultRequestHeaders.ConnectionClose, http.DefaultRequestHeaders.Authorization) = (true, new("Bearer", gateway.Token));
        Assert.False(await WriteAsync());
        var load = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Eventually.HoldsAsync(WriteAsync)));

        var second = Issue();

        await load;
        await WriteAsync();
        Assert.Equal(second, shown);

        async Task<bool> WriteAsync()
        {
            (await http.PutAsync(url + Routes.Key("tls"), ApiClient.Json("""{"value":1}"""))).EnsureSuccessStatusCode();
            return shown != first;
        }

        string Issue()
        {
            Assert.Equal(0, CertsCommand.Run(certs, 1, [new CertificateName(CertificateName.Gateway, "localhost")], TextWriter.Null));
            return X509Certificate2.CreateFromPem(File.ReadAllText(Path.Combine(own, "tls.crt"))).Thumbprint;
        }
    }

    [Fact]
    public async Task Request_OfAnotherRegion_IsAnsweredHereOnceAndNotAsAdministrator()
    {
        var regions = Get(Routes.Regions);

        Assert.Equal(200, (await AskAsync(regions)).Status);
        Assert.Equal(403, (await AskAsync(Get(Routes.Accounts))).Status);
        foreach (var refused in (ApiRequest[])[regions, Get(Routes.Regions, minutesAgo: 6), Get(gateways.Strict.Address.ToString()), Get($"//{gateways.Strict.Address.Authority}/")])
        {
            await Assert.ThrowsAsync<RegionLinkException>(() => AskAsync(refused));
        }

        static ApiRequest Get(string target, int minutesAgo = 0) => OwnApi.Stamped(new("GET", target, [], default), DateTimeOffset.UtcNow.AddMinutes(-minutesAgo));

        Task<ApiAnswer> AskAsync(ApiRequest request) => gateways.Plain.Service<IRegionApi>().AnswerAsync(request, TimeSpan.Zero, default);
    }

    [Fact]
    public void Proof_ThatOthersHavePushedOutOfMemory_IsNotTakenAgain()
    {
        var clock = new SetClock();
        var guard = new ReplayGuard(TimeSpan.FromMinutes(5), clock);

        Assert.True(Enumerable.Range(0, ReplayGuard.MaxRemembered + 1).All(i => guard.Takes($"{i}", clock.Now.AddTicks(i))));

        Assert.False(guard.Takes("0", clock.Now));
    }

    [Fact]
    public async Task Follower_WithAToken_AnswersOnlyWhoShowsIt()
    {
        var directory = Directory.CreateDirectory(Path.Combine(Data, "replica")).FullName;
        await using var follower = await Processes.FollowerProcess.StartAsync(gateways.Plain.Address, "replica", directory, $"--Replication:TokenFile={Data}/admin-token");
        using var known = new ApiClient(follower.Address, isDescribed: false, gateways.Plain.Token);

        (await follower.Api.GetAsync(Routes.Document("c", "a"))).Problem(System.Net.HttpStatusCode.Unauthorized, ErrorCodes.Unauthorized);
        (await follower.Api.GetAsync(Routes.Live)).Ok();
        (await known.GetAsync(Routes.SyncStatus)).Ok();
    }
}
