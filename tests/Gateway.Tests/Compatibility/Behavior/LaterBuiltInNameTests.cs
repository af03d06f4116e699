using System.Net;
using Quorate.Core.StateMachine.Access;
using Quorate.Gateway.Operations.Health;
using Quorate.Node.Access;
using Quorate.Node.Tests.Golden;

namespace Quorate.Gateway.Tests.Compatibility.Behavior;

/// <summary>A name that a user has stored survives a built-in of that name in a later version.</summary>
[Collection(ClusterCollection.Name)]
public sealed class LaterBuiltInNameTests(ClusterFixture cluster)
{
    private const string Expression = "quorate_keys < 0";
    private const string Custom = $$"""{"expression":"{{Expression}}","severity":"critical","advice":"None."}""";

    [Fact]
    public async Task EveryRuleNameThatWasEverFree_CanBeACustomRule()
    {
        var first = File.ReadAllText(GoldenData.PathOf("0.1-f9340098", "cluster-responses.json"));
        var later = HealthRules.All.Select(rule => rule.Name)
            .Where(name => !first.Contains($"\"name\":\"{name}\"", StringComparison.Ordinal));

        Assert.Contains(ProblemKinds.JobsFailed, later);
        foreach (var name in later)
        {
            var path = Routes.AlertRule(name);
            Assert.Contains("replaces the built-in",
                Assert.Single((await cluster.Api.PutAsync(path, Custom)).Ok().Headers.Warning).Text);
            (await cluster.Api.PutAsync(path, Custom)).Ok();
            (await cluster.Api.PutAsync(path, """{"enabled":false}""")).Ok();

            Assert.True(RuleNamed(name) is { Kind: ProblemKinds.Custom, Expression: Expression, Enabled: false }, name);
            (await cluster.Api.DeleteAsync(path)).Ok();
            Assert.Equal(name, RuleNamed(name).Kind);
        }

        HealthRule RuleNamed(string name) => RuleBook.Read(cluster.Cluster).Single(rule => rule.Name == name);
    }

    [Fact]
    public async Task RuleOfTheFirstRelease_CannotBeReplaced() =>
        (await cluster.Api.PutAsync(Routes.AlertRule(ProblemKinds.NoQuorum), Custom))
        .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "expression");

    /// <summary>No role has been added since 0.1.0, so the test stores one as an earlier version would have.</summary>
    [Fact]
    public async Task StoredRole_KeepsItsGrants_UntilItIsDeleted()
    {
        const string Path = "/api/v1/access/roles/metrics";
        await cluster.Cluster.ExecuteAsync(new AccessPut(AccessKind.Role, "metrics", [], null), WriteOptions.None, default);

        Assert.Matches("""^{"name":"metrics","grants":\[],"builtIn":false,"revision":\d+,""", await ListedAsync());
        (await cluster.Api.PutAsync(Path, """{"grants":[{"area":"keys","level":"read"}]}""")).Ok();
        (await cluster.Api.DeleteAsync(Path)).Ok();

        Assert.Contains("\"builtIn\":true", await ListedAsync());
        (await cluster.Api.PutAsync(Path, """{"grants":[]}""")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "name");

        async Task<string> ListedAsync() => (await cluster.Api.GetAsync("/api/v1/access/roles")).Ok()["items"].EnumerateArray()
            .Single(role => role.GetProperty("name").ValueEquals("metrics")).GetRawText();
    }
}
