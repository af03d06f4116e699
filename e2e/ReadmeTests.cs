using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Quorate.EndToEnd;

/// <summary>Runs the tour of docs/getting-started.md as it stands there, but for the port.</summary>
public sealed partial class ReadmeTests
{
    private const string DefaultAddress = "localhost:5080";

    [Fact]
    public async Task Tour_runBlockByBlock_answersAsTheTextSays()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync();

        // On a busy machine, an election can outlast the gateway's wait for a quorum. curl then resends the request.
        await File.AppendAllTextAsync(Path.Combine(gateway.Directory, "data/curlrc"), "retry = 5\n");
        var blocks = Blocks("## Use the API with curl");
        Assert.Equal(6, blocks.Count);

        var put = await RunAsync(gateway, blocks[0]);
        Assert.Contains("\"revision\":", put);
        Assert.Contains("\"perSecond\":100", put.Replace(" ", ""));

        var conditional = await RunAsync(gateway, blocks[1]);
        Assert.Contains("revision_mismatch", conditional);
        Assert.Contains("\"current\":", conditional);

        Assert.Contains("\"fencingToken\":", await RunAsync(gateway, blocks[2]));

        var waiting = RunAsync(gateway, blocks[3]);
        await Deadlines.EventuallyAsync(
            async () => (await gateway.Client.GetLockAsync("printer")).Waiters.Any(waiter => waiter.Owner == "you"), "you wait for the printer");
        await gateway.Client.ReleaseLockAsync("printer", new ReleaseLockRequest("me", (await gateway.Client.GetLockAsync("printer")).FencingToken));
        Assert.Contains("\"owner\":\"you\"", await waiting);

        var message = await RunAsync(gateway, blocks[4]);
        Assert.Contains("\"receipt\":", message);
        Assert.Contains("\"to\":\"you\"", message.Replace(" ", ""));

        // Leaders are taken from the output, because a stall can cause other elections. The newest term comes first.
        var failover = await RunAsync(gateway, blocks[5]);
        var leader = Regex.Match(failover, """\{"id":"(n\d)","state":"stopped"}""").Groups[1].Value;
        var terms = Regex.Matches(failover, """(?<="leader":")n\d""").Select(match => match.Value).ToList();
        Assert.Contains(leader, terms);
        Assert.NotEqual(leader, terms[0]);
        Assert.Contains("\"key\":\"still\"", failover);
        Assert.Contains($"{{\"id\":\"{leader}\",\"state\":\"running\"}}", failover);
        Assert.Equal("here", (await gateway.Client.GetKeyAsync("still")).Value!.Value.GetString());
    }

    private static async Task<string> RunAsync(Gateway gateway, string commands)
    {
        var start = new ProcessStartInfo("bash", ["-e", "-o", "pipefail", "-c", commands.Replace(DefaultAddress, gateway.Address.Authority)])
        {
            WorkingDirectory = gateway.Directory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var limit = new CancellationTokenSource(Deadlines.ProcessStart);
        using var shell = Process.Start(start)!;
        var errors = shell.StandardError.ReadToEndAsync(limit.Token);
        var output = await shell.StandardOutput.ReadToEndAsync(limit.Token);
        await shell.WaitForExitAsync(limit.Token);
        Assert.True(shell.ExitCode == 0, $"exit code {shell.ExitCode} of: {commands}\n{await errors}");
        return output;
    }

    private static List<string> Blocks(string heading)
    {
        var section = Readme().Split(heading)[1].Split("\n## ")[0];
        return [.. Fence().Matches(section).Select(block => block.Groups[1].Value)];
    }

    private static string Readme() => File.ReadAllText(Path.Combine(Paths.Repository, "docs/getting-started.md"));

    [GeneratedRegex(@"^```\w*\n(.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Fence();
}
