using System.Net;
using System.Text.RegularExpressions;

namespace Quorate.EndToEnd;

/// <summary>Runs the tour of docs/getting-started.md as it stands there, but for the ports.</summary>
[Trait("Category", "Slow")]
public sealed class ReadmeTests
{
    private const string DefaultAddress = "localhost:5080";

    [RedisFact]
    public async Task Tour_attachesARedis_retriesItsFailedJob_andNotifiesAChannel()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync();
        var webhook = $"http://127.0.0.1:{FreePort.Next()}/";
        using var chat = new HttpListener();
        chat.Prefixes.Add(webhook);
        chat.Start();
        var blocks = Blocks("## Attach a Redis", "## Use the primitives");
        var script = $"""
            WEBHOOK_URL={webhook}
            {string.Concat(blocks[..^1])}
            await test -e notified
            {blocks[^1]}
            wait
            """;

        var tour = RunAsync(gateway, Regex.Replace(script, @"\b6390\b", $"{FreePort.Next()}"));
        var notification = ReceiveAsync(chat, "Start a mail worker.");
        try
        {
            await Task.WhenAny(tour, notification).WaitAsync(Deadlines.ProcessStart);
        }
        finally
        {
            await File.WriteAllTextAsync(Path.Combine(gateway.Directory, "notified"), "");
        }

        Assert.Matches("""1 job +failed +ready.*Nothing was changed.*Jobs changed: 1\..*"jid":"a1".*mail-waiting""", await tour);
        Assert.Contains("sidekiq:mail", await notification);
    }

    [TerminalFact]
    public async Task Tour_withoutItsRedis_showsEachError_andEnds()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync();
        var blocks = Blocks("## Attach a Redis", "### Set up an alert")[1..];
        var script = $"set +e; exec 2>&1\n{string.Concat(blocks)}true";

        var output = await RunAsync(gateway, Regex.Replace(script, @"\b6390\b", $"{FreePort.Next()}"));

        Assert.Contains(ErrorCodes.SystemUnavailable, output);
        Assert.Equal(2, Regex.Count(output, "quorate: [^:]*'jobs'"));
    }

    [TerminalFact]
    public async Task Tour_runBlockByBlock_answersAsTheTextSays()
    {
        await using var gateway = await Gateway.StartAsDeliveredAsync();

        // On a busy machine, an election can outlast the gateway's wait for a quorum. curl then resends the request.
        await File.AppendAllTextAsync(Path.Combine(gateway.Directory, "data/curlrc"), "retry = 5\n");
        var blocks = Blocks("## Use the primitives", "## Next steps");
        Assert.Equal(6, blocks.Length);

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

    /// <summary>Returns the first request body that contains a text.</summary>
    private static async Task<string> ReceiveAsync(HttpListener listener, string text)
    {
        while (true)
        {
            var context = await listener.GetContextAsync();
            using var response = context.Response;
            using var reader = new StreamReader(context.Request.InputStream);
            var body = await reader.ReadToEndAsync();
            if (body.Contains(text, StringComparison.Ordinal))
            {
                return body;
            }
        }
    }

    /// <summary>The terminal already has <c>quorate</c>, so only the page's variables are set.</summary>
    private static Task<string> RunAsync(Gateway gateway, string commands)
    {
        var variables = Regex.Match(Blocks("## Start a cluster", "## Attach a Redis")[^1], "export .*").Value;
        var script = $"cd '{gateway.Directory}'\n{variables}\n{commands}";
        return Terminal.RunAsync(script.Replace(DefaultAddress, gateway.Address.Authority), gateway: null);
    }

    private static string[] Blocks(string first, string next) => Terminal.BlocksBetween("docs/getting-started.md", first, next, "");
}
