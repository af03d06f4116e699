using System.Net;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Timeline;

[Trait("Category", "Slow")]
public sealed class TimelineTests
{
    [Fact]
    public async Task Timeline_IsFilteredByKindObjectPersonAndTime_AndReadPageByPage()
    {
        await using var cluster = await ClusterFixture.StartAsync(TestTiming.ProductionElections);
        await TakeByForceAsync(cluster.Api, "orders/1", "worker-1");
        await TakeByForceAsync(cluster.Api, "orders/2", "worker-2");
        (await cluster.Api.PostAsync(Routes.NodeFault(cluster.Followers.First().Id.Value, FaultActions.Isolate))).Ok();

        Assert.Equal(["orders/2", "orders/1"], await SubjectsAsync("kind=lock"));
        Assert.Equal(["orders/1"], await SubjectsAsync("object=orders%2F1"));
        Assert.Equal(["orders/2"], await SubjectsAsync("who=WORKER-2"));
        Assert.Equal(["orders/2"], await SubjectsAsync("search=worker-2"));
        Assert.Equal([], await SubjectsAsync("kind=lock&severity=critical"));
        Assert.Equal([], await SubjectsAsync("kind=lock&to=2020-01-01T00:00:00Z"));
        Assert.Equal([], await SubjectsAsync("kind=lock&from=2120-01-01T00:00:00Z"));

        var first = (await cluster.Api.GetAsync(Routes.Timeline + "?kind=lock&limit=1")).Ok();
        Assert.Equal((2, 2), (first["total"].GetInt32(), first["worries"].GetInt32()));
        Assert.Equal(2, first["stretches"].EnumerateArray().Sum(stretch => stretch.GetProperty("entries").GetInt32()));
        Assert.Contains("node", first["kinds"].EnumerateArray().Select(kind => kind.GetString()));
        Assert.Equal(["orders/1"], await SubjectsAsync($"kind=lock&cursor={first["nextCursor"].GetString()}"));
        var ofAnEvictedEntry = Quorate.Server.Platform.Api.Binding.Cursor.Of(long.MaxValue);
        Assert.Equal(2, (await SubjectsAsync($"kind=lock&cursor={ofAnEvictedEntry}")).Count());

        async Task<IEnumerable<string?>> SubjectsAsync(string query) => (await cluster.Api.GetAsync($"{Routes.Timeline}?{query}")).Ok()["items"]
            .EnumerateArray().Select(entry => entry.GetProperty("subject").GetString()).ToList();
    }

    [Theory]
    [InlineData("severity=loud", "severity")]
    [InlineData("from=yesterday", "from")]
    public async Task Timeline_AskedForWhatCannotBe_SaysSo(string query, string field)
    {
        await using var cluster = await ClusterFixture.StartAsync(TestTiming.ProductionElections);

        (await cluster.Api.GetAsync($"{Routes.Timeline}?{query}")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);
    }

    internal static async Task TakeByForceAsync(ApiClient api, string name, string owner)
    {
        (await api.PostAsync(Routes.Lock(name) + "/acquire", $$"""{"owner":"{{owner}}"}""")).Ok();
        (await api.DeleteAsync(Routes.Lock(name))).Ok();
    }
}
