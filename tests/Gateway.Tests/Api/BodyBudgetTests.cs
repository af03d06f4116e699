using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Api;

/// <summary>Bodies that come slowly, or wait long after they came, leave room for the others.</summary>
[Collection(ClusterCollection.Name)]
public sealed class BodyBudgetTests(ClusterFixture cluster)
{
    private const int Large = 1_000_000;

    /// <summary>More than all bodies together may have, if what they announce or had were counted.</summary>
    private const int Clients = 72;

    [Fact]
    public async Task Body_BesideManyThatAreAnnouncedAndDoNotCome_IsTaken()
    {
        var clients = await Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => BeginAsync()));
        try
        {
            (await cluster.Api.PutAsync(Routes.Key("slow/small"), """{"value":1}""")).Ok();
            (await cluster.Api.PutAsync(Routes.Key("slow/large"), Padded("""{"value":1?}"""))).Ok();
        }
        finally
        {
            Array.ForEach(clients, client => client.Dispose());
        }
    }

    [Fact]
    public async Task Body_OfARequestThatWaits_CountsOnlyUntilItIsRead()
    {
        var path = Routes.Lock("padded");
        var held = (await cluster.Api.PostAsync($"{path}/acquire", """{"owner":"holder"}""")).Ok();
        var waiting = Enumerable.Range(0, Clients)
            .Select(i => cluster.Api.PostAsync($"{path}/acquire", Padded($$"""{"owner":"w{{i}}","mode":"shared","waitMs":60000?}""")))
            .ToList();
        await Eventually.HoldsAsync(async () =>
            waiting.Exists(request => request.IsCompleted) || (await cluster.Api.GetAsync(path)).Ok()["waiters"].GetArrayLength() == Clients);

        (await cluster.Api.PutAsync(Routes.Key("padded"), Padded("""{"value":1?}"""))).Ok();
        (await cluster.Api.PostAsync($"{path}/release", $$"""{"owner":"holder","fencingToken":{{held["fencingToken"].GetInt64()}}}""")).Ok();

        Assert.All(await Task.WhenAll(waiting), answer => answer.Ok());
    }

    /// <summary>Faster than the server's own limit.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Body_ThatTrickles_IsRefusedInTheEnd()
    {
        using var client = await BeginAsync();
        var stream = client.GetStream();
        var answer = ReadAnswerAsync(new StreamReader(stream));
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (!answer.IsCompleted && await pace.WaitForNextTickAsync())
        {
            await stream.WriteAsync(new byte[30]);
        }

        var (status, problem) = await answer;
        Assert.Equal("HTTP/1.1 408 Request Timeout", status);
        Assert.Equal(ErrorCodes.BodyTimeout, problem.GetProperty("code").GetString());
    }

    private static async Task<(string? Status, JsonElement Problem)> ReadAnswerAsync(StreamReader answer)
    {
        var status = await answer.ReadLineAsync();
        string? line;
        do
        {
            line = await answer.ReadLineAsync();
        }
        while (line?.StartsWith('{') == false);
        return (status, JsonElement.Parse(line ?? "{}"));
    }

    private static string Padded(string body) => body.Replace("?", new string(' ', Large), StringComparison.Ordinal);

    /// <summary>Announces a large body, and sends its beginning.</summary>
    private async Task<TcpClient> BeginAsync()
    {
        var client = new TcpClient();
        await client.ConnectAsync(cluster.Address.Host, cluster.Address.Port);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(
            $"PUT {Routes.Key("slow")} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: {Large}\r\n\r\n{{\"value\":\""));
        return client;
    }
}
