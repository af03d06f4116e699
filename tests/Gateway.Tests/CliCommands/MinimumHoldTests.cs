using System.Diagnostics;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary><c>quorate lock --at-least</c>.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Category", "Slow")]
public sealed class MinimumHoldTests(ClusterFixture cluster) : IDisposable
{
    private readonly Shell _shell = new(cluster);

    public void Dispose() => _shell.Dispose();

    [LinuxTheory(Needs.Shell)]
    [InlineData("", "true", 0)]
    [InlineData("--ttl 1h --permits 1", "exit 3", 3)]
    [InlineData("", "kill -TERM $GUARD; exec sleep 600", 143)]
    [InlineData("", "kill -KILL $GUARD", 137)]
    public async Task Lock_StaysHeldUntilTheMinimum_HoweverTheCommandEnds(string options, string job, int code)
    {
        var name = $"minimum-{code}";

        var first = await _shell.RunAsync($"export GUARD=$$; exec dotnet \"$CLI\" lock {name} --try --at-least 10m {options} -- sh -c '{job}'");
        var second = await _shell.RunAsync($"quorate lock {name} --try --at-least 10m {options} -- true");

        Assert.Equal((code, 75), (first.Code, second.Code));
        var holder = (await cluster.Api.GetAsync(Routes.Lock(name))).Ok()["holders"][0];
        await cluster.Api.DeleteAsync(Routes.Lock(name));
        Assert.InRange((holder.GetProperty("expiresAt").GetDateTimeOffset() - DateTimeOffset.UtcNow).TotalMinutes, 5, 11);
    }

    [LinuxFact(Needs.Shell)]
    public async Task Lock_IsFreeAfterTheMinimum_AndAfterALongerCommand()
    {
        var elapsed = Stopwatch.StartNew();

        var outcome = await _shell.RunAsync("""
            quorate lock minimum-ends --ttl 1h --at-least 3s -- true
            quorate lock minimum-ends --ttl 1h --at-least 1ms -- true
            quorate lock minimum-ends --try -- echo free
            quorate lock minimum-ends --at-least 2d -- true
            """);

        outcome.Failed(64, "--at-least must be at most 1d");
        Assert.Equal(("free\n", true), (outcome.Output, elapsed.Elapsed.TotalSeconds >= 3));
    }
}
