using static Quorate.Contracts.SystemActions;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Resets, undoes and deletes the offsets of a group, on the brokers in <c>QUORATE_TEST_KAFKA</c> or on a stub.</summary>
[Collection(GuardedFixture.Name)]
public sealed class KafkaOffsetTests(GuardedFixture gateways) : IAsyncLifetime
{
    private readonly TestKafka _kafka = TestKafka.Start();
    private Fronted _system = null!;
    private string _topic = "";

    public async Task InitializeAsync()
    {
        _topic = await _kafka.CreateAsync();
        await _kafka.ProduceAsync(_topic, 10);
        await _kafka.CommitAsync(_topic, 3);
        _system = await Fronted.AddAsync(gateways, $"kafka://{_kafka.Hosts}?allow=reset-offsets,delete-offsets,delete-group");
        await _system.AsTeamAsync("test-");
    }

    public async Task DisposeAsync()
    {
        await _system.DisposeAsync();
        await _kafka.DisposeAsync();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Reset_SkipsOnlyWhatItsPreviewCounted_AndCanBeUndone()
    {
        Assert.Contains("No change", await _system.PreviewFailsAsync(ErrorCodes.ActionRefused, ResetOffsets, _kafka.Group, To("previous")));
        Assert.Contains("The group will skip 7 records.", await ConsequencesAsync("latest"));
        Assert.Contains("The group will read 3 records again.", await ConsequencesAsync("earliest"));

        var changes = await _system.ActAsync(ResetOffsets, _kafka.Group, To("latest"), between: () => _kafka.ProduceAsync(_topic, 5));
        await _system.ActAsync(ResetOffsets, _kafka.Group, To("10"));

        Assert.Equal([new($"{_topic}:0", "3", "10")], changes);
        Assert.DoesNotContain(await ConsequencesAsync("previous"), each => each.Contains("moved") || each.Contains("Retention"));
        Assert.Equal([new($"{_topic}:0", "10", "3")], await _system.ActAsync(ResetOffsets, _kafka.Group, To("previous")));
        await _system.RowAsync<SystemLag>(_kafka.Group, row => row is { Behind: 12, ReadAt: not null });
    }

    [Fact]
    public async Task Undo_SaysThatTheGroupHasMoved_AndThatRecordsHaveExpired()
    {
        await _system.ActAsync(ResetOffsets, _kafka.Group, To("8"));
        await _kafka.CommitAsync(_topic, 9);
        await _kafka.DeleteBeforeAsync(_topic, 5);

        var consequences = await ConsequencesAsync("previous");

        Assert.Contains("The group will read 4 records again.", consequences);
        Assert.Contains(consequences, each => each.StartsWith("The group has moved since", StringComparison.Ordinal));
        Assert.Contains(consequences, each => each.StartsWith("Retention has deleted 2 records", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Undo_OfOnePartition_KeepsTheOthers_AndOneWithoutACommitHasNoneAgain()
    {
        _topic = await _kafka.CreateAsync(partitions: 2);
        await _kafka.ProduceAsync(_topic, 4);
        await _kafka.ProduceAsync(_topic, 5, partition: 1);
        await _kafka.CommitAsync(_topic, 2);
        var reset = await ConsequencesAsync("latest");
        Assert.Equal("The group will skip 7 records.", reset[0]);
        Assert.EndsWith("partition 1. There it will read 0 records, and skip 5 records of that total.", reset[1]);
        await _system.ActAsync(ResetOffsets, _kafka.Group, To("latest"));

        Assert.Contains(await ConsequencesAsync("previous"), each => each.Contains("no commit in partition 1, with 5 records"));
        Assert.Equal([new($"{_topic}:0", "4", "2")], await _system.ActAsync(ResetOffsets, _kafka.Group, To("previous") with { Partition = 0 }));
        Assert.Equal([new($"{_topic}:1", "5", null)], await _system.ActAsync(ResetOffsets, _kafka.Group, To("previous")));
        Assert.Equal("2 none", await CommitsAsync());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Undo_AfterSeveralChanges_RestoresEachEarlierState()
    {
        _topic = await _kafka.CreateAsync(partitions: 2);
        await _kafka.ProduceAsync(_topic, 9);
        await _kafka.ProduceAsync(_topic, 9, partition: 1);
        await _kafka.CommitAsync(_topic, 1);
        await _system.ActAsync(ResetOffsets, _kafka.Group, To("4") with { Partition = 0 });
        await _system.ActAsync(ResetOffsets, _kafka.Group, To("5") with { Partition = 1 });
        await _kafka.CommitAsync(_topic, 9);
        await _system.ActAsync(DeleteGroup, _kafka.Group);
        await gateways.Admin.PutSystemAsync(_system.Name, $"kafka://{_kafka.Hosts},127.0.0.1:{FreePort.Next()}?allow=reset-offsets");

        foreach (var state in (string[])["9 5", "9 none", "1 none"])
        {
            await _system.ActAsync(ResetOffsets, _kafka.Group, To("previous"));
            Assert.Equal(state, await CommitsAsync());
        }

        Assert.Contains(
            "is left to undo",
            await _system.PreviewFailsAsync(ErrorCodes.ActionRefused, ResetOffsets, _kafka.Group, To("previous")));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Undo_OfADeletion_RemovesALaterCommitFromAPartitionThatHadNone()
    {
        _topic = await _kafka.CreateAsync(partitions: 2);
        await _kafka.ProduceAsync(_topic, 4);
        await _kafka.CommitAsync(_topic, 2);
        Assert.Single(await _system.ActAsync(DeleteOffsets, _kafka.Group, new(_topic)));
        var groups = _system.Watch.Attached.Get<Backends.Adapters.IGroupOffsets>();
        await groups.CommitAsync(_kafka.Group, _topic, new(new() { [0] = 4, [1] = 0 }, []));

        await _system.ActAsync(ResetOffsets, _kafka.Group, To("previous"));

        Assert.Equal("2 none", await CommitsAsync());
    }

    [Fact]
    public async Task Preview_WarnsOfACommitWithoutMembers_ButNotOfAReset()
    {
        await _system.ActAsync(ResetOffsets, _kafka.Group, To("4"));
        Assert.DoesNotContain(await ConsequencesAsync("latest"), each => each.Contains("recently"));
        Assert.Contains(await ConsequencesAsync("latest"), each => each.Contains("cannot rule out"));

        await _kafka.CommitAsync(_topic, 5);
        await _system.RowAsync<SystemLag>(_kafka.Group, row => row.Behind == 5);

        Assert.Contains(await ConsequencesAsync("latest"), each => each.Contains("committed recently"));
        await _system.ActAsync(ResetOffsets, _kafka.Group, To("6"));
        Assert.Contains(await ConsequencesAsync("previous"), each => each.Contains("committed recently"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Preview_AfterResetsOfSinglePartitions_SeesNoConsumer()
    {
        var group = _kafka.Group + "-new";
        _topic = await _kafka.CreateAsync(partitions: 2);
        await _kafka.ProduceAsync(_topic, 9, partition: 1);
        await _system.ActAsync(ResetOffsets, group, To("earliest") with { NewGroup = true });
        await _system.ActAsync(ResetOffsets, group, To("5") with { Partition = 1 });

        var preview = await _system.Actor.PreviewSystemActionAsync(_system.Name, ResetOffsets, group, To("latest"));

        Assert.DoesNotContain(preview.Consequences!, each => each.Contains("recently"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Undo_WithoutThePermissionToDelete_SaysWhatItCannotRestore()
    {
        using var stub = new StubKafka();
        stub.Grant(DocumentedPermissions.Systems, "Monitor depth and lag", ResetOffsets);
        stub.Create("orders", partitions: 2);
        await stub.ProduceAsync("orders", ("k", "v"));
        stub.Commits[("g", "orders", 0)] = 0;
        stub.Groups["g"] = new(0);
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{stub.Address}?allow=reset-offsets");

        foreach (var to in (string[])["latest", "previous"])
        {
            var preview = await gateways.Admin.PreviewSystemActionAsync(system.Name, ResetOffsets, "g", new("orders", to));
            Assert.Contains(preview.Consequences!, each => each.Contains("cannot return partition 1 to having no commit"));
            await system.ActAsync(ResetOffsets, "g", new("orders", to));
        }

        Assert.Equal(0, stub.Commits[("g", "orders", 0)]);
        Assert.Contains(
            "lacks Delete", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, ResetOffsets, "g", new("orders", "previous")));
    }

    [Fact]
    public async Task Rewind_ThatRetentionOvertakes_CommitsTheNewStart()
    {
        await _system.ActAsync(ResetOffsets, _kafka.Group, To("earliest"), between: () => _kafka.DeleteBeforeAsync(_topic, 2));

        var next = await _system.Actor.PreviewSystemActionAsync(_system.Name, ResetOffsets, _kafka.Group, To("latest"));
        Assert.Equal("2", Assert.Single(next.Changes).Before);
    }

    [Fact]
    public async Task NewGroup_StartsAtTheEnd_OnlyIfTheRequestSaysSo()
    {
        var group = _kafka.Group + "-new";
        var request = To("latest") with { NewGroup = true };

        Assert.Contains("'newGroup'", await _system.PreviewFailsAsync(ErrorCodes.ActionRefused, ResetOffsets, group, To("latest")));
        Assert.Contains("already has", await _system.PreviewFailsAsync(ErrorCodes.ActionRefused, ResetOffsets, _kafka.Group, request));
        Assert.Equal([new($"{_topic}:0", null, "10")], await _system.ActAsync(ResetOffsets, group, request));
        Assert.Equal([new($"{_topic}:0", "10", "0")], await _system.ActAsync(ResetOffsets, group, To("earliest")));
    }

    [Fact]
    public async Task TopicThatTheGroupHasLeft_IsMarked_AndItsOffsetsCanBeDeleted()
    {
        var other = await _kafka.CreateAsync();
        await _kafka.ProduceAsync(other, 2);
        await _kafka.CommitAsync(other, 1);
        _kafka.Join(other);

        await _system.RowAsync<SystemLag>(_kafka.Group, row => row.Reads == _topic && row.Caveats?.Contains(SystemCaveats.NotAssigned) == true);
        Assert.Contains("is assigned", await _system.PreviewFailsAsync(ErrorCodes.ActionRefused, DeleteOffsets, _kafka.Group, new(other)));
        await _system.PreviewFailsAsync(ErrorCodes.InvalidArgument, DeleteOffsets, _kafka.Group, new(_topic, Partition: 0));
        Assert.Equal([new($"{_topic}:0", "3", null)], await _system.ActAsync(DeleteOffsets, _kafka.Group, new(_topic)));

        await _system.RowsAsync<SystemLag>(rows => rows.Where(row => row.Name == _kafka.Group).Select(row => row.Reads).SequenceEqual([other]));
    }

    [Fact]
    public async Task GroupPage_HasTheAssessedRows_AndCorrectsNone()
    {
        var polled = await _system.RowAsync<SystemLag>(_kafka.Group, row => row.Behind == 7);
        await _kafka.CommitAsync(_topic, 10);

        var group = await _system.Watch.Attached.Get<Backends.Adapters.ITopicCatalog>().DescribeGroupAsync(_kafka.Group, [polled]);

        Assert.Equal(polled, Assert.Single(group!.Topics));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task GroupWithUnknownMembers_IsResetUnlessTheBrokerRejectsIt()
    {
        using var stub = new StubKafka();
        stub.Grant(DocumentedPermissions.Systems, "Monitor depth and lag", ResetOffsets);
        stub.Create("orders");
        await stub.ProduceAsync("orders", ("k", "v"));
        stub.Commits[("streams", "orders", 0)] = 0;
        stub.Groups["streams"] = new(1) { IsShare = true };
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{stub.Address}?allow=reset-offsets");

        await RefusedAsync(ErrorCodes.ActionRefused, system.ActAsync(ResetOffsets, "streams", new("orders", "latest")));
        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, ResetOffsets, "streams", new("orders", "previous"));
        stub.Groups["streams"] = new(0) { IsShare = true };
        await system.ActAsync(ResetOffsets, "streams", new("orders", "latest"));

        Assert.Equal(1, stub.Commits[("streams", "orders", 0)]);
    }

    [Theory]
    [InlineData(ResetOffsets, "g", "orders")]
    [InlineData(SystemActions.DeleteRecords, "orders", null)]
    public async Task Time_WithoutAZone_IsRefused(string action, string target, string? topic)
    {
        using var stub = new StubKafka();
        stub.Grant(DocumentedPermissions.Systems, "Monitor depth and lag", action);
        stub.Create("orders");
        stub.Commits[("g", "orders", 0)] = 0;
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{stub.Address}?allow={action}");

        var refusal = await system.PreviewFailsAsync(
            ErrorCodes.InvalidArgument, action, target, new(topic, "2026-05-01T12:00:00"));

        Assert.Contains("must end with Z or a zone", refusal);
    }

    private SystemActionRequest To(string to) => new(_topic, to);

    private async Task<string> CommitsAsync()
    {
        var preview = await _system.Actor.PreviewSystemActionAsync(
            _system.Name, ResetOffsets, _kafka.Group, To("latest"));
        return string.Join(' ', preview.Changes.Select(change => change.Before ?? "none"));
    }

    private async Task<IReadOnlyList<string>> ConsequencesAsync(string to) =>
        (await _system.Actor.PreviewSystemActionAsync(_system.Name, ResetOffsets, _kafka.Group, To(to))).Consequences!;
}
