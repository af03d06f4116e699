using System.Net;
using System.Text.Json;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Node.Access;
using Quorate.Server.Security.Approvals;

namespace Quorate.Gateway.Tests.Access.Leaks;

// The objects in Quorate itself. All objects of a team have one name, so that any route finds its object under that name.
public sealed partial class PlantedWorld
{
    private const string Api = "/api/v1/";

    /// <summary>
    /// Requests in which NAME and CONTENT stand for the marks of a team. TEAM is not marked: read access to the cluster includes
    /// the names of clients and of saved views.
    /// </summary>
    private static readonly (string Method, string Path, string Body)[] Plantings =
    [
        ("PUT", "kv/NAME", """{"value":"CONTENT"}"""),
        ("PUT", "cache/NAME", """{"value":"CONTENT","ttlMs":3600000}"""),
        ("PUT", "state/NAME", """{"value":"CONTENT"}"""),
        ("PUT", "counters/NAME", """{"value":1}"""),
        ("PUT", "limits/NAME", """{"permits":100,"windowMs":60000}"""),
        ("PUT", "blobs/NAME", "\"CONTENT\""),
        ("POST", "sessions", """{"name":"NAME","ttlMs":300000}"""),
        ("POST", "locks/NAME/acquire", """{"owner":"TEAM","ttlMs":300000}"""),
        ("POST", "elections/NAME-led/campaign", """{"candidate":"TEAM","value":"CONTENT","ttlMs":300000}"""),
        ("POST", "barriers/NAME/enter", """{"party":"TEAM","parties":1,"ttlMs":300000}"""),
        ("POST", "events/NAME", """{"payload":"CONTENT"}"""),
        ("PUT", "queues/NAME", """{"maxDeliveries":1}"""),
        ("POST", "queues/NAME/messages", """{"messages":[{"body":"CONTENT"},{"body":"CONTENT","headers":{"tenant":"CONTENT"}}]}"""),
        ("POST", "queues/NAME/dequeue", """{"max":1,"visibilityMs":100,"consumer":"TEAM"}"""),
        ("POST", "collections", """{"name":"NAME","conflictStrategy":"Manual"}"""),
        ("PUT", "procedures/NAME", """{"source":"function run() { return 'CONTENT'; }"}"""),
        ("POST", "procedures/NAME/call", "{}"),
        ("PUT", "workflows/NAME", """{"steps":[{"name":"CONTENT","queue":"NAME"}]}"""),
        ("POST", "workflows/NAME/runs", """{"id":"NAME","input":"CONTENT"}"""),
        ("POST", "proposals", """{"subject":"NAME","voters":["risk"],"change":{"then":[{"op":"put","key":"NAME","value":"CONTENT"}]}}"""),
        ("PUT", "ledger/accounts/NAME", "{}"),
        ("PUT", "ledger/accounts/NAME-bank", """{"issuer":true}"""),
        ("POST", "ledger/transfers", """{"id":"NAME","from":"NAME-bank","to":"NAME","amount":1000000}"""),
        ("PUT", "ledger/meters/NAME", """{"account":"NAME","to":"NAME-bank","pricePerByte":1}"""),
        ("PUT", "views/TEAM", """{"prefixes":["NAME"]}"""),
    ];

    /// <summary>The id of a preview that would delete a failed job of the team <c>red</c>.</summary>
    public string DeletionPreview { get; private set; } = "";

    private async Task PlantInClusterAsync()
    {
        foreach (var team in Teams)
        {
            foreach (var (method, path, body) in Plantings)
            {
                await PlantAsync(team, method, path, body);
            }

            await PlantApprovalAsync(team);
            var collection = $"{Routes.Collection(NameOf(team, "own"))}?region=us";
            await Eventually.HoldsAsync(async () => (await Gateway.Api.GetAsync(collection)).Status == HttpStatusCode.OK);
        }

        await Gateway.Api.PostAsync(Routes.LinkFault("eu", "us", "cut"));
        foreach (var team in Teams)
        {
            await PlantAsync(team, "PUT", "collections/NAME/docs/NAME?region=eu", """{"value":"CONTENT-eu"}""");
            await PlantAsync(team, "PUT", "collections/NAME/docs/NAME?region=us", """{"value":"CONTENT-us"}""");
        }

        await Gateway.Api.PostAsync(Routes.LinkFault("eu", "us", "heal"));
        await Eventually.HoldsAsync(async () => (await Gateway.Api.GetAsync(Routes.Conflicts))["items"].GetArrayLength() == Teams.Length);
        await RunJobActionAsync();
    }

    private async Task PlantAsync(string team, string method, string path, string body)
    {
        var name = NameOf(team, "own");
        var content = ApiClient.Json(body.Replace("NAME", name).Replace("TEAM", team).Replace("CONTENT", $"{MarkOf(team)}-content"));
        var answer = await Gateway.Api.SendAsync(new(method), Api + path.Replace("NAME", name).Replace("TEAM", team), content);
        Assert.True((int)answer.Status < 300, $"{method} {path}: {answer.Text}");
    }

    /// <summary>Opens the approval directly. A gateway that requires approvals would also hold up the creation of accounts.</summary>
    private async Task PlantApprovalAsync(string team)
    {
        var target = Routes.OfSystem(RedisSystem, "actions", SystemActions.Publish, NameOf(team, "stream"));
        var body = $$"""{"key":"{{Payload(team, "label")}}","value":"{{Payload(team, "proposed")}}","preview":"1"}""";
        var request = new ApprovedRequest("author", "POST", target, body, AccessAreas.Systems, AccessLevels.Manage, RedisSystem);
        var content = JsonSerializer.SerializeToUtf8Bytes(request, ContractJson.Options);
        var open = new ApprovalOpen("author", $"POST {target}", content, team, [], 1, (long)ApprovalRules.Patience.TotalMilliseconds);
        Assert.IsType<ApprovalResult.Waits>(await Gateway.Cluster.ExecuteAsync(open, WriteOptions.None, default));
    }

    /// <summary>Leaves a job operation and an audit record.</summary>
    private async Task RunJobActionAsync()
    {
        var queue = $"bull:{NameOf(Red, "render")}";
        await Eventually.HoldsAsync(async () => (await Gateway.Api.GetAsync(Routes.SystemRows(SystemFacets.Queues))).Text.Contains($"{RedisSystem}/{queue}"));
        var preview = await Gateway.Api.PostAsync(Routes.OfSystem(RedisSystem, "previews", SystemActions.DeleteJobs, queue), """{"jobs":["3"]}""");
        var action = $$"""{"jobs":["3"],"preview":"{{preview.Ok()["id"]}}"}""";
        (await Gateway.Api.PostAsync(Routes.OfSystem(RedisSystem, "actions", SystemActions.DeleteJobs, queue), action, (Headers.Reason, "test"))).Ok();
        preview = await Gateway.Api.PostAsync(Routes.OfSystem(RedisSystem, "previews", SystemActions.DeleteJobs, queue), """{"jobs":["1"]}""");
        DeletionPreview = preview.Ok()["id"].GetString()!;
    }
}
