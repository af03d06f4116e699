using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Tests.Access;
using Quorate.Node.Tests.Golden;
using static Quorate.Gateway.Tests.Compatibility.ReleasedDataTests;

namespace Quorate.Gateway.Tests.Compatibility;

/// <summary>
/// The tests of released data that start their own gateway. In <see cref="ReleasedDataTests"/>, an idle cluster for
/// each release would use CPU time for as long as they run.
/// </summary>
public sealed class ReleasedDataStartTests
{
    public static TheoryData<string> Releases => [.. ReleasedData.Releases];

    /// <summary>These never expire, so this gateway runs with the real clock.</summary>
    [Theory]
    [MemberData(nameof(Releases))]
    public async Task PasswordAndPasskey_SignIn(string release)
    {
        await using var data = new ReleasedData(release);
        var facts = data.Facts;
        var passkey = facts.GetProperty("passkey");
        await using var gateway = await CompatibilityGateway.StartAsync(data.Unpack("cluster"), TimeProvider.System);
        await gateway.AwaitQuorumAsync();

        Assert.Equal("with-password", await SignInAsync(gateway, Routes.SignInPassword, ("name", "with-password"), ("password", Text(facts, "password")!)));

        var key = new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = Bytes("d"), Q = new() { X = Bytes("x"), Y = Bytes("y") } };
        using var device = new Authenticator(gateway.Address.GetLeftPart(UriPartial.Authority), key, Bytes("id"), Text(passkey, "user")!);
        using var options = await gateway.Browser().PostAsync(Routes.SignInPasskey + Routes.PasskeyOptions, null);
        var challenge = await options.Content.ReadFromJsonAsync<JsonElement>();
        var assertion = device.Get(challenge.GetProperty("options"));
        Assert.Equal("with-passkey", await SignInAsync(gateway, Routes.SignInPasskey, ("state", Text(challenge, "state")!), ("credential", assertion)));

        byte[] Bytes(string name) => Convert.FromHexString(Text(passkey, name)!);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task BackupWithBlobs_IsRestoredWhole(string release)
    {
        await using var data = new ReleasedData(release);
        var (cli, restored) = (data.Unpack("cli"), data.NewDirectory());

        await ReleasedData.RunCliAsync(data.NewDirectory(), "restore", Path.Combine(cli, "backups"), "--data", Path.Combine(restored, "n1"), "--offline");
        await File.WriteAllTextAsync(Path.Combine(restored, "admin-token"), data.Token("admin"));
        var gateway = await data.StartAsync(restored, "--Cluster:Embedded:Nodes=1", "--Archive:Enabled=false");
        await gateway.AwaitQuorumAsync();

        data.AssertSame("cluster-responses.json", await data.ReplayAsync("cluster-responses.json", gateway.Api(data.Token("admin"))));
        await AssertBlobsAsync(data, gateway);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task GatewayWithoutAQuorum_ReadsCachedAccountsAndEncryptionKeys(string release)
    {
        await using var data = new ReleasedData(release);
        var directory = data.NewDirectory();
        File.Copy(Path.Combine(data.Unpack("cluster"), "access.json"), Path.Combine(directory, "access.json"));
        Directory.Move(Path.Combine(data.Unpack("regions"), "keys"), Path.Combine(directory, "keys"));
        using var silentNode = new TcpListener(IPAddress.Loopback, 0);
        silentNode.Start();

        await using var gateway = await CompatibilityGateway.StartAsync(
            directory, TimeProvider.System, $"--Cluster:Members=n1={silentNode.LocalEndpoint}", "--Archive:Enabled=false");

        Assert.Equal("shop", (await gateway.Api(data.Token("shop")).GetAsync(Routes.Identity)).Ok()["account"].GetString());
        var (state, _) = GoldenData.Open(Path.Combine(data.Unpack("regions"), "eu", "n1"));
        var system = state.GatewayRecords.Get("system/cache")!;
        var connection = gateway.Services.GetRequiredService<SystemSet>().Protector.Unprotect(JsonElement.Parse(system.Value.Span).GetString()!);
        Assert.StartsWith("redis://127.0.0.1:", connection, StringComparison.Ordinal);
    }
}
