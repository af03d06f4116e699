using System.Text.Json;

namespace Quorate.Client.Tests;

public sealed class NamesTests
{
    private static readonly JsonElement One = JsonElement.Parse("1");

    public static TheoryData<string, Func<QuorateClient, string, Task>> Requests => new()
    {
        { "a key", (client, name) => client.DeleteKeyAsync(name) },
        { "a key's history", (client, name) => client.GetKeyHistoryAsync(name) },
        { "a cached key", (client, name) => client.DeleteCachedAsync(name) },
        { "a lock", (client, name) => client.ForceReleaseLockAsync(name) },
        { "a lock to take", (client, name) => client.Locks.AcquireAsync(name) },
        { "several locks", (client, name) => client.AcquireLocksAsync(new AcquireLocksRequest([new("a"), new(name)], "me")) },
        { "a queue", (client, name) => client.AckAsync(name, ["1-1"]) },
        { "a collection", (client, name) => client.DropCollectionAsync(name) },
        { "a new collection", (client, name) => client.CreateCollectionAsync(name) },
        { "a document", (client, name) => client.DeleteDocumentAsync("orders", name, rev: "1-a") },
        { "a blob", (client, name) => client.PutBlobAsync(name, Stream.Null) },
        { "an election", (client, name) => client.GetElectionAsync(name) },
        { "a topic", (client, name) => client.PublishEventAsync(name, One) },
        { "a rule", (client, name) => client.PutEventRoutingAsync([new EventRule("a", EventRuleActions.Forward, name)]) },
        { "shared state", (client, name) => client.PutStateAsync(name, One) },
        { "a member", (client, name) => client.RemoveMemberAsync(name) },
        { "a new member", (client, name) => client.AddMemberAsync(new(name)) },
        { "a key in a batch", (client, name) => client.RunBatchAsync(new([new Operation.Delete(name)])) },
        { "a document in a transaction", (client, name) => client.RunTransactionAsync(new(Else: [new Operation.DeleteDocument("orders", name)])) },
        { "a condition", (client, name) => client.RunTransactionAsync(new([new TransactionCompare(Queue: name)])) },
    };

    [Theory]
    [MemberData(nameof(Requests))]
    public async Task Request_WithAnEmptyName_IsNeverSent(string what, Func<QuorateClient, string, Task> request)
    {
        var gateway = new Recorder();
        using var http = new HttpClient(gateway) { BaseAddress = new Uri("http://gateway") };
        var client = new QuorateClient(http);

        var error = await Assert.ThrowsAsync<QuorateException>(() => request(client, ""));

        Assert.Equal(ErrorCodes.InvalidArgument, error.Code);
        Assert.True(gateway.Requests.Count == 0, what);
    }

    [Fact]
    public void EachOperation_MarksWhatItIsAbout() => Assert.All(
        typeof(Operation).GetNestedTypes(), operation => Assert.Contains(operation.GetProperties(), member => member.IsDefined(typeof(NameAttribute), inherit: false)));

    [Theory]
    [InlineData("...", "...")]
    [InlineData(".a", ".a")]
    [InlineData("a/..", "a%2F..")]
    [InlineData("/", "%2F")]
    [InlineData(".", "%FF.")]
    [InlineData("..", "%FF..")]
    [InlineData("a\0b", "%FFa%2500b")]
    public async Task Request_WithDotsOrNulInAName_KeepsItInOneSegment(string name, string segment)
    {
        var gateway = new Recorder();
        using var http = new HttpClient(gateway) { BaseAddress = new Uri("http://gateway") };

        await Assert.ThrowsAsync<QuorateException>(() => new QuorateClient(http).GetDocumentAsync("orders", name));

        Assert.Equal($"/api/v1/collections/orders/docs/{segment}", Assert.Single(gateway.Requests));
    }

    private sealed class Recorder : HttpMessageHandler
    {
        public List<string> Requests { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Requests.Add(request.RequestUri!.AbsolutePath);
            return Task.FromResult(new HttpResponseMessage(System.Net.HttpStatusCode.NotFound));
        }
    }
}
