using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Health;

[Collection(ClusterCollection.Name)]
[Trait("Category", "Slow")]
public sealed class ProblemTests(ClusterFixture cluster)
{
    [Fact]
    public async Task DeadLetter_IsAProblem_UntilItIsPurged()
    {
        var name = $"dead-{Guid.NewGuid():N}";
        var path = Routes.Queue(name);
        (await cluster.Api.PutAsync(path, """{"maxDeliveries":1}""")).Ok();
        (await cluster.Api.PostAsync($"{path}/messages", """{"messages":[{"body":1}]}""")).Ok();
        var receipt = (await cluster.Api.PostAsync($"{path}/dequeue")).Ok()["messages"][0].GetProperty("receipt").GetString();
        (await cluster.Api.PostAsync($"{path}/nack", $$"""{"receipts":["{{receipt}}"]}""")).Ok();

        await Eventually.HoldsAsync(async () => await FindAsync(name) == ("dead_letters", "warning"));
        Assert.Matches("""quorate_problems\{kind="dead_letters",severity="warning"\} [1-9]""", (await cluster.Api.GetAsync("/metrics")).Text);

        (await cluster.Api.PostAsync($"{path}/purge", """{"state":"dead"}""")).Ok();
        await Eventually.HoldsAsync(async () => await FindAsync(name) is null);
    }

    private async Task<(string? Kind, string? Severity)?> FindAsync(string subject) =>
        (await cluster.Api.GetAsync(Routes.Problems)).Ok()["items"].EnumerateArray()
            .Where(item => item.TryGetProperty("subject", out var name) && name.GetString() == subject)
            .Select(item => ((string?, string?)?)(item.GetProperty("kind").GetString(), item.GetProperty("severity").GetString()))
            .FirstOrDefault();
}
