using System.Diagnostics;
using System.Net;

namespace Quorate.Gateway.Tests.Processes;

/// <summary>The gateways of other tests reach their nodes in memory, so their messages are never cut into frames.</summary>
[Trait("Category", "Slow")]
[Trait("Program", "Node")]
public sealed class LargeMessageTests : IDisposable
{
    private const int Large = 5 << 20;

    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-process-").FullName;
    private readonly string _members;
    private readonly Process _node;

    public LargeMessageTests()
    {
        var address = $"127.0.0.1:{FreePort.Next()}";
        _members = $"n1={address}";
        _node = Process.Start(new ProcessStartInfo(
            "env",
            [
                .. TestPrograms.CommandOf(TestPrograms.Node), "--log-level", "warning",
                "--id", "n1", "--listen", address, "--peers", _members, "--data", Path.Combine(_directory, "n1"),
            ]))!;
    }

    public void Dispose()
    {
        _node.Kill();
        _node.WaitForExit();
        _node.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task SeparateGateway_WritesAndLoadsALargeValue_AndRefusesOneThatNoNodeAccepts()
    {
        await using var first = await StartGatewayAsync("first");
        (await first.Api.PutAsync(Routes.Key("large"), BodyOf(Large))).Ok();

        var refusal = await first.Api.PutAsync(Routes.Key("large"), BodyOf(33 << 20));
        await using var later = await StartGatewayAsync("later");

        refusal.Problem(HttpStatusCode.RequestEntityTooLarge, ErrorCodes.PayloadTooLarge, "body");
        Assert.Contains("at most 33554368", refusal.Text);
        Assert.Equal(Large, (await later.Api.GetAsync(Routes.Key("large"))).Ok()["value"].GetString()!.Length);

        static string BodyOf(int length) => $$"""{"value":"{{new string('x', length)}}"}""";
    }

    private Task<GatewayServer> StartGatewayAsync(string name) => GatewayServer.StartAsync(
        Directory.CreateDirectory(Path.Combine(_directory, name)).FullName,
        "--members", _members, "--Gateway:MaxPayloadBytes", "64MiB");
}
