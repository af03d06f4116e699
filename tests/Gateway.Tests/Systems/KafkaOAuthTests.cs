using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Gateway.Tests.Alerts;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>librdkafka's client credentials flow, against stubs of the token endpoint and of the broker.</summary>
[Collection(GuardedFixture.Name)]
public sealed class KafkaOAuthTests : IDisposable
{
    private readonly GuardedFixture _gateways;
    private readonly StubKafka _kafka = new();
    private readonly StubSaslListener _listener;
    private readonly StubHttpServer _tokens;
    private readonly ConcurrentQueue<string> _forms = new();
    private readonly string _token = string.Join('.', new object[] { new { alg = "none" }, new { sub = "quorate", exp = Expiry() }, "signature" }
        .Select(part => Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(part))));

    public KafkaOAuthTests(GuardedFixture gateways)
    {
        (_gateways, _listener, _tokens) = (gateways, new(_kafka, token => token == _token), new(Issue));
        _kafka.Grant(DocumentedPermissions.Systems, "Monitor depth and lag", "View messages and their timestamps");
    }

    public void Dispose() => Array.ForEach<IDisposable>([_tokens, _listener, _kafka], part => part.Dispose());

    [Fact]
    public async Task ClientCredentials_SignInToMonitorAndRead_AndTheSecretIsNotShown()
    {
        _kafka.Create("orders");
        await _kafka.ProduceAsync("orders", ("k", "v"));

        await using var system = await Fronted.AddAsync(_gateways, Address("hunter2") + "&scope=api://kafka/.default,a%26b&extensions=cluster=c-1,pool=p");

        await system.RowAsync<SystemQueue>("orders", row => row.Depth == 1);
        Assert.Equal("k", Assert.Single((await system.LookAsync("messages", "orders")).Items).Key);
        var form = HttpUtility.ParseQueryString(_forms.First());
        Assert.Equal(("client_credentials", "api://kafka/.default a&b"), (form["grant_type"], form["scope"]));
        Assert.EndsWith("\u0001cluster=c-1\u0001pool=p\u0001\u0001", _listener.Logins.First(), StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", (await _gateways.Plain.Api.GetAsync(Routes.Systems)).Ok().Text);
        if (OperatingSystem.IsLinux())
        {
            Assert.DoesNotContain("hunter2", await File.ReadAllTextAsync($"/proc/{_gateways.Plain.Service<KafkaSupervisor>().ProcessId}/cmdline"));
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task WrongSecret_IsExplained_EvenIfTheEndpointRepeatsIt()
    {
        var why = await FailureAsync(Address("hunter3"), "invalid_client");

        Assert.Contains("'tokenEndpoint'", why);
        Assert.DoesNotContain("hunter3", why);
        Assert.Empty(_listener.Logins);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task TokenEndpoint_WithAPrivateCa_NeedsTheOptionTokenCa()
    {
        var folder = Directory.CreateTempSubdirectory("quorate-ca-").FullName;
        MailServer.WriteCertificates(folder);
        using var certificate = Node.Transport.Certificates.LoadFiles($"{folder}/tls.crt", $"{folder}/tls.key");
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, port => port.UseHttps(certificate)));
        await using var server = builder.Build();
        server.Run(context => context.Response.WriteAsJsonAsync(new { access_token = _token }));
        await server.StartAsync();
        var address = $"kafka://gateway:hunter2@{_listener.Address}?sasl=oauthbearer&tokenEndpoint={server.Urls.Single()}";

        // The machine's CAs were loaded, and none of them is the issuer.
        Assert.Contains("SSL certificate", await FailureAsync(address, "OAuth authentication failed"));
        Assert.Empty(_listener.Logins);
        await Eventually.HoldsAsync(async () => (await _gateways.Admin.TestSystemAsync($"{address}&tokenCa={folder}/ca.crt")).ReadAt is not null);
        Directory.Delete(folder, recursive: true);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task TokenEndpoint_ThatHangs_IsNamed()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var address = $"kafka://gateway:hunter2@{_listener.Address}?sasl=oauthbearer&tokenEndpoint=http://{silent.LocalEndpoint}";

        using var timeouts = _gateways.UseProductionTimeouts();
        Assert.Contains("did not respond", await FailureAsync(address, "token endpoint"));
    }

    private static long Expiry() => DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeSeconds();

    /// <summary>On a loaded machine, a connection test can time out before it has the expected cause.</summary>
    private async Task<string> FailureAsync(string address, string cause)
    {
        var why = "";
        await Eventually.HoldsAsync(async () => (why = (await _gateways.Admin.TestSystemAsync(address)).Gaps[0].Why).Contains(cause));
        return why;
    }

    private string Address(string secret) => $"kafka://gateway:{secret}@{_listener.Address}?sasl=oauthbearer&tokenEndpoint={_tokens.Url}/token";

    private string Issue(HttpListenerContext context, string form)
    {
        _forms.Enqueue(form);
        var credentials = StubHttpServer.CredentialsOf(context);
        context.Response.StatusCode = credentials == "gateway:hunter2" ? 200 : 401;
        return context.Response.StatusCode == 200 ? $$"""{"access_token":"{{_token}}"}""" : $$"""{"error":"invalid_client","received":"{{credentials}}"}""";
    }
}
