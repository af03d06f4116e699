using System.Text.Json;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>
/// <c>quorate lock</c> at a gateway that fails. The stub's status 500 is one that the HTTP client does not retry.
/// </summary>
[Collection(CommandGateway.Name)]
[Trait("Category", "Slow")]
public sealed class LockOutageTests(CommandGateway fixture) : CommandTestBase(fixture)
{
    [LinuxFact(Needs.Shell)]
    public async Task Lock_DuringAnOutage_KeepsWaitingOnlyIfItWasAskedTo()
    {
        using var gateway = new StubHttpServer((context, _) =>
        {
            context.Response.StatusCode = 500;
            return JsonSerializer.Serialize(new { status = 500, code = "internal", detail = "The stub fails." });
        });
        var command = $"lock outage --url {gateway.Url}";

        (await Shell.RunAsync($"quorate {command} --try -- touch ran")).Failed(69, "The stub fails.");

        using var waiter = new RunningCommand(Shell, $"{command} --wait 10m -- touch ran 2>&1");
        Assert.StartsWith("quorate: Still waiting.", await waiter.ReadLineAsync());
        Assert.Equal(143, await waiter.TerminateAsync());
        Assert.False(File.Exists(Path.Combine(Shell.Home, "ran")));
    }
}
