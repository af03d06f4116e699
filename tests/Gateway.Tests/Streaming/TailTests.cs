using System.Net;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Quorate.Gateway.Backends.Streaming;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Streaming;

[Collection(RecordGateways.Name)]
public sealed class TailTests(RecordGateways gateways) : RecordTestBase(gateways)
{
    [Fact]
    public async Task Tail_StartsAtTheEnd_AndResumesOverSignalROnAnotherGateway()
    {
        await ProduceAsync(0, "old");
        await using var events = First.TailRecordsAsync(Events, Topic, cancellation: Deadline).GetAsyncEnumerator();
        await events.MoveNextAsync();
        Assert.Equal("0:1,1:0", events.Current.Position);
        await ProduceAsync(1, "a");
        Assert.Equal("a", ValuesOf((await NextAsync(events)).Records));
        await ProduceAsync(1, "b");

        await using var hub = new HubConnectionBuilder()
            .WithUrl(new Uri(Gateways.Second.Address, Routes.Hub), options => options.AccessTokenProvider = () => Task.FromResult(Gateways.First.Token))
            .Build();
        await hub.StartAsync();
        await using var resumed = hub.StreamAsync<TailMessage>("Tail", Events, Topic, new { events.Current.Position }, Deadline).GetAsyncEnumerator();
        Assert.Equal("b", ValuesOf((await NextAsync(resumed)).Records));
        await ProduceAsync(0, "c");
        Assert.Equal("c", ValuesOf((await NextAsync(resumed)).Records));

        var denied = await Assert.ThrowsAsync<HubException>(async () => await hub.StreamAsync<TailMessage>("Tail", "closed", Topic).FirstAsync());
        Assert.Contains("allow=tail", denied.Message);
    }

    [Fact]
    public async Task EachFilter_SelectsItsRecord()
    {
        (await Api.PostAsync(Route, """
            {"records":[
              {"partition":0,"key":"k2x","value":{"items":[{"n":70}]},"headers":{"h":"1"}},
              {"partition":0,"key":"k2","value":"x"},
              {"partition":0,"value":"x","headers":{"h":"a=b"}},
              {"partition":0,"value":{"items":[{"n":7.0}]}},
              {"partition":0,"value":{"city":"Tromsø"}},
              {"partition":1,"value":"x"}]}
            """)).Ok();
        TailOptions[] filters = [new(Key: "k2"), new(Header: "h=a=b"), new(Field: "items.0.n=7"), new(Text: "TROMSØ"), new(Partition: 1)];

        var found = await Task.WhenAll(filters.Select(filter => TailAsync(filter with { Position = "earliest" }, 1)));

        Assert.Equal(["0:1", "0:2", "0:3", "0:4", "1:0"], found.Select(records => records[0].Position));
    }

    [Theory]
    [InlineData("position=soon", "position")]
    [InlineData("position=7:0", "position")]
    [InlineData("position=0:0&from=2026-05-01", "from")]
    [InlineData("partition=2", "partition")]
    [InlineData("field==7", "field")]
    public async Task InvalidOption_IsAnErrorResponse(string query, string field) =>
        (await Api.GetAsync($"{Route}/tail?{query}")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);

    [Fact]
    public async Task PositionBeyondTheEnd_IsReported()
    {
        var first = await First.TailRecordsAsync(Events, Topic, new("0:50")).FirstAsync();

        Assert.Equal(new("0:50", "0:0", "truncated"), Assert.Single(first.Missed));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Viewers_ShareOneReader_AndASlowOneIsToldWhatItMissed()
    {
        var access = Gateways.First.Service<TopicAccess>();
        await using var slow = access.Tail(Events, Topic, new(), Rights.All, Deadline).GetAsyncEnumerator();
        await using var fast = access.Tail(Events, Topic, new(), Rights.All, Deadline).GetAsyncEnumerator();
        await slow.MoveNextAsync();
        await fast.MoveNextAsync();
        await ProduceAsync(0, "a");
        Assert.Same((await NextAsync(fast)).Records[0], (await NextAsync(slow)).Records[0]);

        for (var i = 0; i < 6; i++)
        {
            await ProduceAsync(0, new string('x', 900_000));
            Assert.Empty((await NextAsync(fast)).Missed);
        }

        await slow.MoveNextAsync();
        Assert.Equal(new("0:1", "0:3", "slow"), Assert.Single(slow.Current.Missed));
    }

    private static async Task<TailMessage> NextAsync(IAsyncEnumerator<TailMessage> messages)
    {
        do
        {
            Assert.True(await messages.MoveNextAsync());
        }
        while (messages.Current.Records.Count == 0);
        return messages.Current;
    }
}
