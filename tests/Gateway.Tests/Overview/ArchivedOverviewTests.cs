using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Gateway.Operations.Overview;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Overview;

public sealed class ArchivedOverviewTests
{
    /// <summary>The form of release 0.9.0, without the members that have their default.</summary>
    private const string Old = """
        {"at":"2026-05-01T12:00:00+00:00","problems":[],"sources":[{"system":"quorate","kind":"quorate","facets":{
          "members":{"severity":"critical","known":1,"rows":[{"id":"quorate/n1","name":"n1","type":"follower",
            "system":"quorate","state":"unreachable","condition":"down","severity":"critical","detail":"a:1"}]},
          "leaders":{"severity":"healthy","known":1,"rows":[{"id":"quorate/log","name":"log","type":"raft",
            "system":"quorate","state":"ok","severity":"healthy","value":3,"detail":"n2"}],
            "elections":{"severity":"healthy","known":1,"rows":[{"id":"x","name":"cron","type":"election",
              "system":"quorate","state":"ok","severity":"healthy","value":2,"detail":"w"}]}},
          "locks":{"severity":"info","known":1,"rows":[{"id":"quorate/l","name":"l","type":"lock",
            "system":"quorate","state":"contended","severity":"info","value":4,"detail":"a, b"}]},
          "queues":{"severity":"warning","known":1,"rows":[{"id":"quorate/q","name":"q","type":"queue",
            "system":"quorate","state":"alerting","severity":"warning","problem":"queue_unattended","value":7}]},
          "lag":{"severity":"healthy","known":1,"rows":[{"id":"x","name":"r","type":"follower",
            "system":"quorate","state":"ok","severity":"healthy","value":1.5,"detail":"documents"}]},
          "conflicts":{"severity":"healthy","rows":[{"id":"c1","name":"a/b","type":"document",
            "system":"quorate","state":"automatic","severity":"healthy","detail":"eu, us"}]}}}]}
        """;

    [Fact]
    public void EarlierRows_BecomeTheRowsOfTheViews()
    {
        var view = ViewOf(ArchivedOverview.Unpack(JsonNode.Parse(Old)!.AsObject()));

        Assert.True(view.Topology.Rows is [{ State: SystemStates.Down, Address: "a:1" }]);
        Assert.True(view.Leaders.Rows is [{ Leader: "n2", InSync.Count: 3 }, { Election.WaitingCount: 2 }]);
        Assert.True(view.Locks.Rows is [{ Holders: ["a", "b"], Waiters: 4, Severity: RowSeverities.Info }]);
        Assert.True(view.Queues.Rows is [{ Waiting: 7, Problems: [ProblemKinds.QueueUnattended] }]);
        Assert.True(view.Lag.Rows is [{ Reads: "documents", BehindSeconds: 1.5 }]);
        Assert.True(view.Conflicts is { Rows: [], Resolved: [{ ConflictId: "c1", Claims: ["eu", "us"] }] });
    }

    [Fact]
    public void PackedSnapshot_GivesTheSameOverview()
    {
        var snapshot = ArchivedOverview.Unpack(JsonNode.Parse(Old)!.AsObject());

        var stored = JsonNode.Parse(ArchivedOverview.Pack(snapshot).ToJsonString())!.AsObject();

        Assert.Equal(
            JsonSerializer.Serialize(ViewOf(snapshot), ContractJson.Options),
            JsonSerializer.Serialize(ViewOf(ArchivedOverview.Unpack(stored)), ContractJson.Options));
    }

    private static OverviewView ViewOf(OverviewSnapshot snapshot) =>
        OverviewComposer.Compose(snapshot, [], new(null, null), Rights.All);
}
