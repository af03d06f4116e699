using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Quorate.Client;
using Quorate.Node.Hosting;
using Quorate.Server.Replication.CollectionChanges;

namespace Quorate.Gateway.Tests.Documents;

/// <summary>The changes of a collection over REST, server-sent events and the hub.</summary>
[Collection(ClusterCollection.Name)]
public sealed class DocumentChangesTests(ClusterFixture cluster) : IAsyncLifetime
{
    private readonly HttpClient _http = new() { BaseAddress = cluster.Address };
    private readonly CancellationTokenSource _limit = new(Eventually.Deadline);
    private readonly string _name = $"changes/{Guid.NewGuid():N}";
    private readonly HubConnection _hub = new HubConnectionBuilder().WithUrl(new Uri(cluster.Address, Routes.Hub)).Build();

    private QuorateClient Client => new(_http);

    public Task InitializeAsync() => Client.CreateCollectionAsync(_name);

    public async Task DisposeAsync()
    {
        await _hub.DisposeAsync();
        _http.Dispose();
        _limit.Dispose();
    }

    [Fact]
    public async Task Watcher_IsWokenOnlyByItsCollection_AndLeavesNothingBehind()
    {
        var waiting = cluster.Service<CollectionWatchers>().Waiting;
        var pages = cluster.Service<ChangeReader>().FollowAsync(_name, since: null).GetAsyncEnumerator(_limit.Token);
        await pages.MoveNextAsync();
        var next = pages.MoveNextAsync();
        var witness = new Pulse();
        var woken = witness.Next;
        Assert.Contains(_name, waiting.Keys());
        waiting.Add(_name, witness);

        await Client.CreateCollectionAsync($"{_name}/other");
        await Client.PutDocumentAsync($"{_name}/other", "k", JsonElement.Parse("1"));
        await Client.PutKeyAsync(_name, JsonElement.Parse("1"));
        Assert.False(woken.IsCompleted);

        await Client.PutDocumentAsync(_name, "k", JsonElement.Parse("1"));
        Assert.True(await next);
        Assert.Equal("k", Assert.Single(pages.Current.Items).Key);
        await pages.DisposeAsync();
        Assert.DoesNotContain(_name, waiting.Keys());
    }

    [Fact]
    public async Task Pages_ListEachDocumentOnce_WithItsWholeValue_AndThenOnlyWhatChanged()
    {
        var large = new string('x', 600_000);
        foreach (var key in (string[])["gone", "c", "b", "a"])
        {
            await PutAsync(key, large);
        }

        await Client.DeleteDocumentAsync(_name, "gone");
        var first = await Client.GetDocumentChangesAsync(_name);
        Assert.Equal(["put c", "put b"], Of(first));
        Assert.Equal((true, large), (first.HasMore, first.Items[0].Document!.Value!.Value.GetString()));

        var deleted = await Client.DeleteDocumentAsync(_name, "c");
        await PutAsync("b", "1");
        await PutAsync("b", "2");
        var second = await Client.GetDocumentChangesAsync(_name, first.Position, limit: 2);
        var third = await Client.GetDocumentChangesAsync(_name, second.Position);

        Assert.Equal(["put a", "deleted c", "put b"], [.. Of(second), .. Of(third)]);
        Assert.Equal((deleted.Rev, true, false), (second.Items[1].Rev, second.HasMore, third.HasMore));
        Assert.Empty((await Client.GetDocumentChangesAsync(_name, third.Position)).Items);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Watch_ResumesAtAPosition_Follows_AndFailsWhenTheCollectionIsDropped(bool overHub)
    {
        await PutAsync("seen", "1");
        var position = (await Client.GetDocumentChangesAsync(_name)).Position;
        await PutAsync("a", "1");
        await using var pages = (await WatchAsync(overHub, position)).GetAsyncEnumerator();

        Assert.Equal(["put a"], await NextAsync());
        await Client.DeleteDocumentAsync(_name, "seen");
        Assert.Equal(["deleted seen"], await NextAsync());
        await Client.DropCollectionAsync(_name);
        Assert.Contains(ErrorCodes.CollectionNotFound, CodeOf(await Record.ExceptionAsync(NextAsync)));

        await Client.CreateCollectionAsync(_name);
        var expired = await Record.ExceptionAsync(async () => await (await WatchAsync(overHub, position)).FirstAsync());
        Assert.Contains(ErrorCodes.PositionExpired, CodeOf(expired));
        Assert.Contains("List the collection again", expired.Message);

        async Task<IEnumerable<string>> NextAsync() => await pages.MoveNextAsync() ? Of(pages.Current) : [];

        static string CodeOf(Exception error) =>
            error is HubException ? error.Message : Assert.IsType<QuorateException>(error).Code;
    }

    [Fact]
    public async Task Watch_WithoutAPosition_BeginsAtOnce() =>
        Assert.Empty((await Client.WatchDocumentChangesAsync(_name).FirstAsync(_limit.Token)).Items);

    [Fact]
    public async Task Position_ThatIsNotOfThisCollection_IsRejected()
    {
        await Client.CreateCollectionAsync(_name + "2");
        var foreign = (await Client.GetDocumentChangesAsync(_name + "2")).Position;
        var path = Routes.DocumentChanges(_name);

        (await cluster.Api.GetAsync($"{path}?since={foreign}")).Problem(HttpStatusCode.Gone, ErrorCodes.PositionExpired, "since");
        (await cluster.Api.GetAsync($"{path}?since=12")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "since");
        (await cluster.Api.GetAsync(Routes.DocumentChanges("_system/_blobs")))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "collection");
    }

    private static IEnumerable<string> Of(DocumentChanges page) => page.Items.Select(item => $"{item.Kind} {item.Key}");

    private Task<PutDocumentResponse> PutAsync(string key, string value) =>
        Client.PutDocumentAsync(_name, key, JsonSerializer.SerializeToElement(value));

    private async Task<IAsyncEnumerable<DocumentChanges>> WatchAsync(bool overHub, string position)
    {
        if (!overHub)
        {
            return Client.WatchDocumentChangesAsync(_name, position, _limit.Token);
        }

        if (_hub.State == HubConnectionState.Disconnected)
        {
            await _hub.StartAsync(_limit.Token);
        }

        return _hub.StreamAsync<DocumentChanges>("WatchDocumentChanges", _name, position, _limit.Token);
    }
}
