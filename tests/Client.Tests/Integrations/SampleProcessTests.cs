using System.Diagnostics;

namespace Quorate.Client.Tests.Integrations;

[Trait("Category", "Slow")]
public sealed class SampleProcessTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    [Theory]
    [InlineData("leader-worker", "a works|a stops|b works|b stops")]
    [InlineData("locks", "while held: refused|afterwards: granted")]
    [InlineData("consumer", "mail 7, delivery 1|mail 7, delivery 2")]
    [InlineData("cache", "b reads 10|b reads 12")]
    [InlineData("feature-flags", "new checkout: False|new checkout: True")]
    [InlineData("rate-limit", "a: 200|b: 200|a: 200|b: 429|a: 429")]
    [InlineData("data-protection", "b reads cart 7")]
    [InlineData("health", "Healthy")]
    [InlineData("telemetry", "GET locks: 200|quorate.client.operation.duration")]
    [InlineData("in-memory", "second: refused")]
    [InlineData("aspire", "holds migration, Healthy")]
    public async Task Sample_PrintsWhatItPromises(string name, string lines) => Assert.Equal(lines, await RunAsync(new("dotnet", [Built("samples/Integrations", "Integrations"), name])
    {
        Environment = { ["QUORATE_URL"] = cluster.Address.ToString(), ["ConnectionStrings__quorate"] = cluster.Address.ToString() },
    }));

    [ServerFact("ps")]
    [Trait("Category", "Extended")]
    public async Task AppHost_StartsACluster_AndHandsItToAService()
    {
        var data = Directory.CreateTempSubdirectory("quorate-aspire-");
        var said = await RunAsync(new("dotnet", [Built("samples/AppHost", "AppHost"), "--data", data.FullName])
        {
            Environment = { ["PATH"] = $"{Path.GetDirectoryName(Built("src/Cli", "quorate"))}{Path.PathSeparator}{Environment.GetEnvironmentVariable("PATH")}" },
        });

        Assert.Contains("exit code 0", said);
        Assert.NotEmpty(data.GetDirectories("n1"));

        // Aspire stops the cluster after the app host has exited, and a stopping gateway saves files.
        await Eventually.HoldsAsync(async () =>
        {
            var commandLines = await LocalServer.RunAsync("ps", "-eww", "-o", "args=");
            return !commandLines.Contains(data.FullName, StringComparison.Ordinal);
        });
        data.Delete(recursive: true);
    }

    private static string Built(string project, string assembly)
    {
        var here = new DirectoryInfo(AppContext.BaseDirectory);
        return Path.GetFullPath($"../../../../../{project}/bin/{here.Parent!.Name}/{here.Name}/{assembly}.dll", here.FullName);
    }

    private static async Task<string> RunAsync(ProcessStartInfo start)
    {
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        using var process = Process.Start(start)!;
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        using var ending = deadline.Token.Register(() => process.Kill(entireProcessTree: true));
        var said = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, string.Concat(said));
        return said[0].Trim().ReplaceLineEndings("|");
    }
}
