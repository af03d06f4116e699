namespace Quorate.Gateway.Tests.CliCommands;

[Collection(CommandGateway.Name)]
public sealed class ClusterCommandTests(CommandGateway fixture) : CommandTestBase(fixture)
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Member_IsAddedAndRemoved()
    {
        await using var gateway = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1");
        Assert.Matches(@"(?s)sign-in +warning +Authentication is disabled.*quorum +warning +1 of 1 voters", (await gateway.QuorateAsync("doctor")).Succeeded());

        (await gateway.QuorateAsync("members add n2")).Succeeded();
        await Eventually.HoldsAsync(
            async () => (await gateway.QuorateAsync("status")).Output.StartsWith("2 of 2 voters", StringComparison.Ordinal));
        Assert.Contains("\nn2 ", (await gateway.QuorateAsync("members remove n2 --dry-run\nmembers")).Succeeded());

        (await gateway.QuorateAsync("members remove n2")).Succeeded();
        await Eventually.HoldsAsync(
            async () => !(await gateway.QuorateAsync("members")).Succeeded().Contains("\nn2 ", StringComparison.Ordinal));
    }

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task Context_IsListedSelectedAndDeleted_WithItsToken()
    {
        var outcome = await Shell.RunAsync("""
            for name in first second; do echo $QUORATE_TOKEN | quorate login $QUORATE_URL --name $name >&2; done
            quorate context use first
            quorate context
            quorate context delete first
            cat contexts.json
            """);

        Assert.Matches(@"(?s)^The current context is 'first'.*\nfirst +http\S+ +\*.*\nsecond +http\S+ *\nNo context is selected", outcome.Succeeded());
        Assert.DoesNotContain("first", outcome.Output.Split("No context is selected")[1]);
        Assert.Contains("second", outcome.Output.Split("No context is selected")[1]);
    }

    [ServerFact("curl")]
    public async Task Elect_LeadsWhileItsCommandRuns()
    {
        var outcome = await Shell.RunAsync($"""
            quorate elect bare -- sh -c 'echo $QUORATE_FENCING_TOKEN; curl -s --oauth2-bearer $QUORATE_TOKEN $QUORATE_URL{Routes.ElectionOf("bare")}'
            """);

        Assert.Matches("""^(\d+)\n.*"leader":\{[^}]*"fencingToken":\1\b""", outcome.Succeeded());
        await Eventually.HoldsAsync(async () => (await Client.GetElectionAsync("bare")).Leader is null);
    }
}
