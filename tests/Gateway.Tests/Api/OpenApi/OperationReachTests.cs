namespace Quorate.Gateway.Tests.Api.OpenApi;

[Trait("Category", "Reach")]
public sealed class OperationReachTests
{
    [ReachFact]
    public void EveryOperation_HasSucceededInSomeTest()
    {
        var recorded = Reach.Recorded(GatewayProbe.Kind);
        var missing = ApiDescription.Committed.Operations
            .Where(operation => !recorded.Contains(operation.Json.GetProperty("operationId").ToString()))
            .Select(operation => operation.Name)
            .ToList();

        Assert.True(
            missing.Count == 0,
            $"These {missing.Count} operations never succeeded. For each, add a test that sends it to a ClusterFixture and checks the effect:\n"
            + string.Join('\n', missing));
    }
}
