using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using Quorate.Client;
using Quorate.Contracts;
using Quorate.Gateway.Tests.Access;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Node.Access;

namespace Quorate.Gateway.Tests.Processes;

/// <summary>Gateways behind a balancer: nodes and gateways are processes of their own, and share a secret.</summary>
[Collection(Alone.Name)]
[Trait("Category", "Slow")]
public sealed class SharedKeysTests : IAsyncLifetime
{
    private const string Old = "the old secret";
    private const string New = "the new secret";

    private readonly DateTimeOffset _began = DateTimeOffset.UtcNow;
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-keys-").FullName;
    private readonly List<Process> _nodes = [];
    private string _members = "";

    private string SecretFile => Path.Combine(_directory, "secret");

    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(SecretFile, Old);
        _members = string.Join(',', Enumerable.Range(1, 3).Select(i => $"n{i}=127.0.0.1:{FreePort.Next()}"));
        foreach (var (id, address) in _members.Split(',').Select(member => (member.Split('=')[0], member.Split('=')[1])))
        {
            _nodes.Add(Process.Start(new ProcessStartInfo(
                "dotnet",
                [
                    TestPrograms.Node,
                    "--id", id, "--listen", address, "--peers", _members, "--data", Path.Combine(_directory, id), "--secret-file", SecretFile,
                ]))!);
        }
    }

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            node.Kill();
            await node.WaitForExitAsync();
            node.Dispose();
        }

        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task Cookie_OfOneGateway_IsGoodAtEachAndOutlivesTheSecret()
    {
        var starts = await Task.WhenAll(StartAsync("a"), StartAsync("b"));
        await using var first = starts[0];
        await using var second = starts[1];

        // Cookies are for a host, whatever its port.
        using var browser = new HttpClient();
        Assert.Equal(HttpStatusCode.OK, (await browser.GetAsync(first.Console)).StatusCode);
        await Eventually.HoldsAsync(() => IsSignedInAsync(browser, second));

        await File.WriteAllTextAsync(SecretFile, $"{New}\n{Old}");
        await Eventually.HoldsAsync(async () =>
        {
            // Only who has copies for the new secret alone finds the keys.
            await File.WriteAllTextAsync(Path.Combine(_directory, "only-new"), New);
            await using var third = await StartAsync($"c{Guid.NewGuid()}", "only-new");
            for (var i = 0; i < 20 && !await IsSignedInAsync(browser, third); i++)
            {
                await Task.Delay(100);
            }

            return await IsSignedInAsync(browser, third);
        });
    }

    /// <summary>"Replace a leaked secret" of docs/security/tls.md.</summary>
    [Fact]
    public async Task Cookie_AfterTheStepsForALeakedSecret_IsGoodNoMore()
    {
        using var browser = new HttpClient();
        await using (var before = await StartAsync("a"))
        {
            await browser.GetAsync(before.Console);
            Assert.True(await IsSignedInAsync(browser, before));
        }

        await File.WriteAllTextAsync(SecretFile, New);
        Directory.Delete(Path.Combine(_directory, "a", "keys"), recursive: true);
        await using var after = await StartAsync("a");

        using var another = new HttpClient();
        await another.GetAsync(after.Console);
        Assert.True(await IsSignedInAsync(another, after));
        Assert.False(await IsSignedInAsync(browser, after));
    }

    [LinuxFact(Needs.Signals)]
    public async Task Gateway_ThatStartsWithoutAQuorum_ShowsTheClusterToThoseItKnew_UntilItHearsTheState()
    {
        const string Password = "correct horse battery";
        var (data, tokens, kept) = (Path.Combine(_directory, "late"), new Dictionary<string, string>(), "");
        await using (var before = await StartAsync("late"))
        {
            var admin = new QuorateClient(before.Http, SharedFile.ReadAllText(Path.Combine(data, "admin-token")).Trim());
            await admin.PutAccountAsync("idle", []);
            await admin.PutAccountAsync("ada", ["admin"]);
            (tokens["idle"], tokens["ada"]) = ((await admin.IssueTokenAsync("idle")).Token, (await admin.IssueTokenAsync("ada")).Token);
            using var invited = new HttpClient();
            foreach (var name in tokens.Keys)
            {
                await SendAsync(invited, before, Routes.Credentials, ("code", (await admin.InviteAsync(name)).Path.Split('/')[^1]), ("password", Password));
            }

            for (var i = 0; i < 5; i++)
            {
                await SendAsync(invited, before, Routes.SignInPassword, ("name", "idle"), ("password", "wrong"));
            }

            await admin.PutRoleAsync("last", []);
            await Eventually.HoldsAsync(() => File.Exists(Path.Combine(data, "access.json")) && (kept = SharedFile.ReadAllText(Path.Combine(data, "access.json"))).Contains("\"last\"", StringComparison.Ordinal));
            await admin.DeleteAccountAsync("ada");
        }

        // As if she had been deleted while the gateway was down.
        await File.WriteAllTextAsync(Path.Combine(data, "access.json"), kept);
        await LoseQuorumAsync();
        await using var gateway = await GatewayServer.StartAsync(data, Routes.Live, proxy: null,
        [
            "--members", _members, "--Cluster:SecretFile", SecretFile, "--Auth:Mode", "Tokens", "--Auth:SignInLink", "true",
            TestTiming.ProductionDeadlines,
        ]);
        using var http = new HttpClient { BaseAddress = gateway.Address };

        Assert.Equal(HttpStatusCode.OK, await AskAsync(Routes.Cluster, tokens["ada"]));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await AskAsync(Routes.Audit, tokens["ada"]));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await AskAsync(Routes.Incident("unknown"), tokens["ada"]));
        Assert.Contains("since it started", await (await http.GetAsync(Routes.Proposals)).Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await http.DeleteAsync(Routes.Lock("l"))).StatusCode);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await AskAsync(Routes.Cluster, tokens["idle"]));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await AskAsync(Routes.Cluster, tokens["ada"] + "not"));
        using var linked = new HttpClient();
        await linked.GetAsync(gateway.Console);
        Assert.True(await IsSignedInAsync(linked, gateway));
        using var browser = new HttpClient();
        await SendAsync(browser, gateway, Routes.SignInPassword, ("name", "idle"), ("password", Password));
        Assert.False((await browser.GetAsync(new Uri(gateway.Address, Routes.Identity))).IsSuccessStatusCode);
        await SendAsync(browser, gateway, Routes.SignInPassword, ("name", "ada"), ("password", Password));
        var identity = (await browser.GetFromJsonAsync<IdentityView>(new Uri(gateway.Address, Routes.Identity), ContractJson.Options))!;
        Assert.Equal(("ada", false, true), (identity.Account, identity.ChoosesCredentials, identity.IsProvisional));
        using var silence = await browser.PostAsJsonAsync(new Uri(gateway.Address, Routes.Silences), new SilenceRequest(ProblemKinds.NoQuorum, 60_000));
        Assert.Contains("use a gateway that kept running", await silence.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.InRange(identity.PermissionsAsOf!.Value, _began, DateTimeOffset.UtcNow);
        Assert.Contains("since it started", await (await browser.DeleteAsync(new Uri(gateway.Address, $"{Routes.Account("ada")}/password"))).Content.ReadAsStringAsync(), StringComparison.Ordinal);

        _nodes.ForEach(node => node.Continue());

        await Revocation.WaitAsync(() => AskAsync(Routes.Cluster, tokens["ada"]));
        await Eventually.HoldsAsync(async () =>
            await linked.GetAsync(new Uri(gateway.Address, $"{Routes.Audit}?operationId=forceReleaseLock&result=forbidden")) is { IsSuccessStatusCode: true } audit
            && (await audit.Content.ReadAsStringAsync()).Contains("locks/l", StringComparison.Ordinal));
        Assert.Equal(HttpStatusCode.Unauthorized, (await browser.GetAsync(new Uri(gateway.Address, Routes.Identity))).StatusCode);

        async Task<HttpStatusCode> AskAsync(string path, string shown)
        {
            http.DefaultRequestHeaders.Authorization = new("Bearer", shown);
            return (await http.GetAsync(path)).StatusCode;
        }

        static Task SendAsync(HttpClient browser, GatewayServer to, string path, params (string Name, string Value)[] fields) =>
            browser.PostAsync(new Uri(to.Address, path), new FormUrlEncodedContent(fields.Select(field => KeyValuePair.Create(field.Name, field.Value))));
    }

    private static async Task<bool> IsSignedInAsync(HttpClient browser, GatewayServer gateway)
    {
        using var answer = await browser.GetAsync(new Uri(gateway.Address, Routes.Identity));
        return answer.IsSuccessStatusCode && (await answer.Content.ReadFromJsonAsync<IdentityView>(ContractJson.Options))!.Account == "admin";
    }

    /// <summary>Pauses two nodes. If the third is the leader, it serves its log until it steps down, and a gateway can start within that time.</summary>
    private async Task LoseQuorumAsync()
    {
        await using var client = ClusterClient.Connect(_members, link: new TcpNodeLinkOptions { Secret = Old });
        _nodes.Skip(1).ToList().ForEach(node => node.Stop());
        await Eventually.HoldsAsync(() => client.Links[0].Status is { Leader.IsNone: true });
    }

    private Task<GatewayServer> StartAsync(string name, string secret = "secret") => GatewayServer.StartAsync(
        Directory.CreateDirectory(Path.Combine(_directory, name)).FullName, "--members", _members,
        "--Cluster:SecretFile", Path.Combine(_directory, secret), "--Auth:Mode", "Tokens", "--Auth:SignInLink", "true");
}
