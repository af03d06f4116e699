using System.Collections.Concurrent;
using System.Net;
using System.Net.WebSockets;
using System.Runtime.Versioning;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Quorate.Core.Regions;
using Quorate.Core.StateMachine.Access;
using Quorate.Gateway.Operations.Health;
using Quorate.Node.Commands;
using Quorate.Node.Replication.Regions;
using Quorate.Node.Transport;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Replication.Regions;
using Quorate.Server.Security.Access;

namespace Quorate.Gateway.Tests.Access;

/// <summary>How long tokens, links, certificates and the word of another region are good, and for whom.</summary>
[Collection(GuardedFixture.Name)]
public sealed class CredentialTests(GuardedFixture gateways)
{
    private string Data => GatewayConfiguration.DataDirectory(gateways.Plain.Service<IConfiguration>());

    [Fact]
    public async Task Token_RevokedAtOneGateway_LosesItsStreamAtAnother()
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

        await ending.WaitAsync(Eventually.Deadline);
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
        var clock = new SettableClock { Now = DateTimeOffset.UtcNow };
        var signIn = new SignIn(gateways.Plain.Service<AccessDirectory>(), gateways.Plain.Service<OwnToken>(), clock);
        var code = signIn.MakeLink().Split('/')[^1];

        clock.Now += TimeSpan.FromSeconds(seconds);

        Assert.Equal(account, signIn.Use(code)?.Account);
    }

    [LinuxTheory(Needs.UnixFiles)]
    [InlineData("admin-token")]
    [InlineData("curlrc")]
    [UnsupportedOSPlatform("windows")]
    public void FirstToken_IsForItsOwnerAlone(string file) => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path.Combine(Data, file)));

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Addresses_WithHttps_AreEncryptedBesideOneForHttp2Too()
    {
        var (own, urls) = (Certify("beside"), Array.ConvertAll(FreePort.Next(2), port => $"https://127.0.0.1:{port}"));
        await using var gateway = await ClusterFixture.JoinAsync(gateways.Plain, "--Auth:Mode=Tokens", $"--urls={urls[0]}", $"--Gateway:Http2Urls={urls[1]}", $"--Gateway:Tls={own}");
        using var http = Trusting(own, _ => { });
        (http.DefaultRequestVersion, http.DefaultRequestHeaders.Authorization) = (System.Net.HttpVersion.Version20, new("Bearer", gateway.Token));

        foreach (var url in urls)
        {
            (await http.GetAsync(url + Routes.Identity)).EnsureSuccessStatusCode();
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Console_BesideAnEndpointWithHttpsAlone_AsksOnLoopbackWithoutIt()
    {
        await using var gateway = await ClusterFixture.JoinAsync(gateways.Plain, "--Auth:Mode=Tokens", "--Kestrel:Endpoints:Own:Url=https://127.0.0.1:0", $"--Gateway:Tls={Certify("endpoint")}");

        (await gateway.Api.GetAsync(Routes.Identity)).Ok();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Certificate_ThatCameWithoutItsKey_IsLogged_AndTheOneInUseStillEnds()
    {
        var (own, log) = (Certify("half"), new Errors());
        using var configuration = new ConfigurationManager { [Listeners.TlsKey] = own };
        using var certificates = new OwnCertificates(configuration, log);
        var before = certificates.Ends();

        File.Copy(Path.Combine(Certify("longer", days: 100), "tls.crt"), Path.Combine(own, "tls.crt"), overwrite: true);

        await Eventually.HoldsAsync(() => log.Any(line => line.Contains("tls.key does not match tls.crt", StringComparison.Ordinal)));
        Assert.Equal(before, certificates.Ends());
    }

    [Fact]
    public async Task CookieKey_OfGatewaysWithDifferentSecrets_GetsACopyForEach_WhateverLiesBesideIt()
    {
        var (data, keys) = (Directory.CreateDirectory(Path.Combine(Data, "other", "keys")), Directory.GetFiles(Path.Combine(Data, "keys")));
        File.Copy(keys[0], Path.Combine(data.FullName, "key.xml"));
        File.Copy(keys[0], Path.Combine(data.FullName, "twice.xml"));
        await File.WriteAllTextAsync(Path.Combine(data.FullName, "empty.xml"), "");

        await using var other = await ClusterFixture.JoinAsync(gateways.Plain, "--Auth:Mode=Tokens", "--Cluster:Secret=another secret", $"--Cluster:DataDirectory={data.Parent}");

        await Eventually.HoldsAsync(() => other.Cluster.Peek(state => state.Access.All(AccessKind.GatewayKey).Any(key => key.Values.Count == 2)));
        var protector = other.Service<IDataProtectionProvider>().CreateProtector("test");
        Assert.Equal("cookie", protector.Unprotect(protector.Protect("cookie")));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Certificate_RenewedUnderLoad_IsShownWithoutAFailedRequest()
    {
        var (own, url) = (Certify("certs"), $"https://127.0.0.1:{FreePort.Next()}");
        var first = Issue();
        await using var gateway = await ClusterFixture.JoinAsync(gateways.Plain, "--Auth:Mode=Tokens", $"--urls={url}", $"--Gateway:Tls={own}");
        var shown = "";
        using var http = Trusting(own, certificate => shown = certificate.GetCertHashString());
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

        string Issue() => X509Certificate2.CreateFromPem(File.ReadAllText(Path.Combine(Certify("certs"), "tls.crt"))).Thumbprint;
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
        var clock = new SettableClock { Now = DateTimeOffset.UtcNow };
        var guard = new ReplayGuard(TimeSpan.FromMinutes(5), clock);

        Assert.True(Enumerable.Range(0, ReplayGuard.MaxRemembered + 1).All(i => guard.Takes($"{i}", clock.Now.AddTicks(i))));

        Assert.False(guard.Takes("0", clock.Now));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Follower_AdmitsEachReader_WithItsPermissionsAtTheSource()
    {
        foreach (var name in (string[])["replica-a", "replica-b"])
        {
            await gateways.Admin.CreateCollectionAsync(name);
            await gateways.Admin.PutDocumentAsync(name, "k", JsonElement.Parse("1"));
            await gateways.Admin.PutBlobAsync(name, new MemoryStream([1]));
        }

        var directory = Directory.CreateDirectory(Path.Combine(Data, "replica")).FullName;
        await using var follower = await Processes.FollowerProcess.StartAsync(
            gateways.Plain.Address, "replica", directory, $"--Replication:TokenFile={Data}/admin-token");
        using var viewer = Reader(await gateways.TokenAsync("replica-viewer", "viewer"));
        using var team = Reader(await gateways.TokenAsync("replica-team", "developer:replica-a"));
        using var stranger = Reader("wrong");
        var document = Routes.Document("replica-b", "k");
        await Eventually.HoldsAsync(async () => (await viewer.GetAsync(Routes.Blob("replica-b"))).Status == HttpStatusCode.OK);

        (await viewer.GetAsync(document)).Ok();
        (await viewer.GetAsync(Routes.SyncStatus)).Ok();
        (await viewer.PutAsync(document, """{"value":2}""")).Problem(HttpStatusCode.Forbidden, ErrorCodes.ReadOnly);
        (await team.GetAsync(Routes.Document("replica-a", "k"))).Ok();
        foreach (var path in (string[])[document, Routes.Blob("replica-b"), Routes.Document(SystemCollections.SyncState, "k")])
        {
            (await team.GetAsync(path)).Problem(HttpStatusCode.Forbidden, ErrorCodes.Forbidden);
            (await stranger.GetAsync(path)).Problem(HttpStatusCode.Unauthorized, ErrorCodes.Unauthorized);
            (await follower.Api.GetAsync(path)).Problem(HttpStatusCode.Unauthorized, ErrorCodes.Unauthorized);
        }

        foreach (var path in (string[])[Routes.Collections, Routes.Blobs])
        {
            var list = (await team.GetAsync(path)).Ok().Text;
            Assert.Contains("replica-a", list);
            Assert.DoesNotContain("replica-b", list);
        }

        Assert.Equal(HttpStatusCode.Forbidden, (await team.SendAsync(HttpMethod.Head, Routes.Blob("replica-b"))).Status);
        (await follower.Api.GetAsync(Routes.Live)).Ok();

        ApiClient Reader(string token) => new(follower.Address, isDescribed: false, token);
    }

    /// <returns>The directory with a new certificate for localhost.</returns>
    private string Certify(string authority, int days = 1)
    {
        Assert.Equal(0, CertsCommand.Run(Path.Combine(Data, authority), days, [new CertificateName(CertificateName.Gateway, "localhost")], TextWriter.Null));
        return Path.Combine(Data, authority, "localhost");
    }

    /// <param name="directory">Has the authority's certificate.</param>
    private static HttpClient Trusting(string directory, Action<X509Certificate> shown)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPemFile(Path.Combine(directory, "ca.crt"));
        var handler = new SocketsHttpHandler { SslOptions = { CertificateChainPolicy = policy } };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, errors) =>
        {
            shown(certificate!);
            return !errors.HasFlag(System.Net.Security.SslPolicyErrors.RemoteCertificateChainErrors);
        };
        return new HttpClient(handler);
    }

    private sealed class Errors : ConcurrentQueue<string>, ILogger<OwnCertificates>
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Error;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) => Enqueue(formatter(state, exception));
    }
}
