using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Sessions;

[Trait("Category", "Slow")]
public sealed class ClientTests
{
    [Fact]
    public async Task Clients_AreListedByWhatTheyWriteHoldAndWaitFor()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        var api = cluster.Api;
        (await api.PostAsync(Routes.Lock("a") + "/acquire", """{"owner":"busy"}""")).Ok();
        (await api.PostAsync(Routes.Lock("b") + "/acquire", """{"owner":"busy"}""")).Ok();
        (await api.PutAsync(Routes.Queue("jobs"), "{}")).Ok();
        (await api.PostAsync(Routes.Queue("jobs") + "/messages", """{"messages":[{"body":1}]}""")).Ok();
        (await api.PostAsync(Routes.Queue("jobs") + "/dequeue", """{"consumer":"reader"}""")).Ok();
        var session = (await api.PostAsync(Routes.Sessions, """{"name":"till-3"}""")).Ok(System.Net.HttpStatusCode.Created)["id"].GetString()!;
        (await api.PutAsync(Routes.Key("k"), """{"value":1}""", (Headers.SessionId, session), (Headers.Sequence, "1"))).Ok();

        var clients = (await api.GetAsync(Routes.Clients + "?sort=-requests")).Ok()["items"].EnumerateArray().ToList();

        Assert.Equal("busy", clients[0].GetProperty("name").GetString());
        Assert.Equal(["busy", "reader", "till-3"], clients.Select(client => client.GetProperty("name").GetString()).Order(StringComparer.Ordinal));
        Assert.Equal((2, 0), Figures("busy"));
        Assert.Equal((0, 1), Figures("reader"));
        Assert.All(clients, client => Assert.True(client.GetProperty("requests").GetDouble() > 0 && client.GetProperty("bytes").GetDouble() > 0));

        (int Holds, int Messages) Figures(string name)
        {
            var client = clients.Single(each => each.GetProperty("name").GetString() == name);
            return (client.GetProperty("holds").GetInt32(), client.GetProperty("messages").GetInt32());
        }
    }
}
