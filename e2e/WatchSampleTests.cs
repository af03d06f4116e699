namespace Quorate.EndToEnd;

/// <summary>The subscriber of the hub in samples/Watch, which the .NET guide prints.</summary>
public sealed class WatchSampleTests
{
    [Fact]
    public void Guide_printsTheWholeSample()
    {
        var sample = File.ReadAllText(Paths.Repository + "samples/Watch/Program.cs");

        Assert.Contains(sample, Terminal.Blocks("docs/guides/dotnet.md", "csharp"));
    }

    [TerminalFact]
    [Trait("Category", "Slow")]
    public async Task Sample_printsTheExistingKeys_andThenEachChangeUnderItsPrefix()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync("--Archive:Enabled", "false");
        var script = $"""
            quorate kv put orders/7 paid >&2
            dotnet '{Paths.Built("samples/Watch", "Watch")}' "$QUORATE_URL" > printed &
            await grep exists printed
            quorate kv put billing/8 open >&2
            quorate kv put orders/8 new >&2
            quorate kv delete orders/7 >&2
            await grep deleted printed
            cat printed
            """;

        var output = await Terminal.RunAsync(script, gateway);

        Assert.Equal("exists orders/7 paid put orders/8 new deleted orders/7", output);
    }
}
