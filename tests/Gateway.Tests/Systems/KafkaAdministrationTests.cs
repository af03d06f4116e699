using Quorate.Client;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The details of topics and groups, and the actions that change them. These tests run against any <see cref="TestKafka"/>.</summary>
[Collection(GuardedFixture.Name)]
public sealed class KafkaAdministrationTests(GuardedFixture gateways) : IAsyncLifetime
{
    public const string Allow = "allow=create-topic,add-partitions,set-retention,delete-group,reset-offsets,"
        + "configure-topic,delete-records,delete-topic";

    private const long HourMs = 3_600_000;

    private readonly TestKafka _kafka = TestKafka.Start();
    private Fronted _system = null!;

    public async Task InitializeAsync()
    {
        _system = await Fronted.AddAsync(gateways, $"kafka://{_kafka.Hosts}?{Allow}");
        await _system.AsTeamAsync("test-");
    }

    public async Task DisposeAsync()
    {
        await _system.DisposeAsync();
        await _kafka.DisposeAsync();
    }

    [Fact]
    public async Task Topic_IsCreatedByTheActionOnly_AndGainsPartitions()
    {
        var topic = _kafka.Reserve();
        var request = new SystemActionRequest
        {
            Partitions = 2, ReplicationFactor = 1, RetentionMs = HourMs, Settings = new Dictionary<string, string> { ["max.message.bytes"] = "5000" },
        };
        await _system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.CreateTopic, topic, request with { ReplicationFactor = 99 });

        await _system.ActAsync(
            SystemActions.CreateTopic, topic, request,
            between: () => RefusedAsync(ErrorCodes.NotFound, gateways.Admin.GetSystemTopicAsync(_system.Name, topic)));

        var created = await TopicAsync(topic, found => found is { Partitions: [{ End: 0 }, { End: 0 }], Settings: not null });
        Assert.Contains(new SystemTopicSetting("retention.ms", "3600000", IsDefault: false, IsSensitive: false), created.Settings!);
        Assert.Contains(new SystemTopicSetting("max.message.bytes", "5000", IsDefault: false, IsSensitive: false), created.Settings!);
        Assert.Contains(created.Settings!, setting => setting is { Name: "retention.bytes", IsDefault: true });
        await _system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.CreateTopic, topic, request);

        await _system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.AddPartitions, topic, new() { Partitions = 2 });
        Assert.Contains("Keys move", (await PreviewAsync(SystemActions.AddPartitions, topic, new() { Partitions = 9 })).Consequences![0]);
        Assert.Equal([new("partitions", "2", "3")], await _system.ActAsync(SystemActions.AddPartitions, topic, new() { Partitions = 3 }));
        await TopicAsync(topic, found => found.Partitions.Count == 3);
    }

    [Fact]
    public async Task Retention_NamesWhatItDeletes_AndResetsNoOtherSetting()
    {
        var topic = await _kafka.CreateAsync(settings: new() { ["retention.ms"] = "-1", ["max.message.bytes"] = "50000" });
        await _kafka.ProduceAsync(topic, 30, age: TimeSpan.FromHours(5));
        await _kafka.ProduceAsync(topic, 5);
        await _kafka.CommitAsync(topic, 10);
        await TopicAsync(topic, found => found.Groups is [{ Behind: 25 }]);
        var shorter = new SystemActionRequest { RetentionMs = 2 * HourMs };

        var preview = await PreviewAsync(SystemActions.SetRetention, topic, shorter);

        Assert.Collection(
            preview.Consequences!,
            deleted => Assert.Contains("up to 30 records", deleted),
            unread => Assert.Contains($"'{_kafka.Group}' has not read up to 20", unread));
        Assert.Equal([new("retention.ms", "-1", "36000000")], await _system.ActAsync(SystemActions.SetRetention, topic, new() { RetentionMs = 10 * HourMs }));
        var changed = await TopicAsync(topic, found => found.Settings?.Any(setting => setting is { Name: "retention.ms", Value: "36000000" }) == true);
        Assert.Contains(changed.Settings!, setting => setting is { Name: "max.message.bytes", Value: "50000" });
        await RefusedAsync(
            ErrorCodes.ActionRefused,
            gateways.Admin.ActOnSystemAsync(_system.Name, SystemActions.SetRetention, topic, shorter with { Preview = preview.Id }, "a test"));
        Assert.Contains("deletes no records", (await PreviewAsync(SystemActions.SetRetention, topic, new() { RetentionMs = -1 })).Consequences!.Single());
        Assert.Contains("size limit", (await PreviewAsync(SystemActions.SetRetention, topic, new() { RetentionBytes = 1 })).Consequences![0]);
    }

    [Fact]
    public async Task Group_WithAMember_ShowsItsAssignment_AndIsNotDeleted()
    {
        var topic = await _kafka.CreateAsync();
        await _kafka.ProduceAsync(topic, 3);
        _kafka.Join(topic);
        await _system.RowAsync<SystemLag>(_kafka.Group, row => row is { Members: 1, Behind: 3 });

        var group = await gateways.Admin.GetSystemGroupAsync(_system.Name, _kafka.Group);

        Assert.True(group is { State: "stable", Coordinator: not null, Topics: [{ Behind: 3 }], Members: [{ Client: not "", Host: [not '/', ..] }] });
        Assert.Equal(topic, Assert.Single(group.Members![0].Assignment, each => each.Partitions is [0]).Topic);
        Assert.Contains("members (1)", await _system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.DeleteGroup, _kafka.Group));
    }

    [Fact]
    public async Task Group_ThatIsEmpty_ShowsItsRates_AndIsDeletedWithThePreviewedOffsets()
    {
        var topic = await _kafka.CreateAsync();
        await _kafka.CommitAsync(topic, 0);
        await TopicAsync(topic, found => found is { WritesPerSecond: 0, Groups: [{ ReadsPerSecond: 0 }] });
        await _kafka.ProduceAsync(topic, 10);

        await RefusedAsync(ErrorCodes.ActionRefused, _system.ActAsync(SystemActions.DeleteGroup, _kafka.Group, between: () => _kafka.CommitAsync(topic, 4)));

        await TopicAsync(topic, found => found is { Partitions: [{ Start: 0, End: 10, Leader: not null, InSync: [_] }], Groups: [{ Behind: 6 }] });
        Assert.True(await gateways.Admin.GetSystemGroupAsync(_system.Name, _kafka.Group) is { State: "empty", Members: [] });
        Assert.Equal([new("group", _kafka.Group, null), new($"{topic}:0", "4", null)], await _system.ActAsync(SystemActions.DeleteGroup, _kafka.Group));
        await TopicAsync(topic, found => found.Groups is []);
        await RefusedAsync(ErrorCodes.NotFound, gateways.Admin.GetSystemGroupAsync(_system.Name, _kafka.Group));
        await _system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.DeleteGroup, _kafka.Group);
    }

    [Fact]
    public async Task Request_ThatIsNotValid_NamesTheField()
    {
        (string Action, string Target, SystemActionRequest Request, string Field)[] cases =
        [
            (SystemActions.CreateTopic, "a b", new(), "target"),
            (SystemActions.CreateTopic, "t", new(Partition: 3), "partition"),
            (SystemActions.CreateTopic, "t", new() { Partitions = 0 }, "partitions"),
            (SystemActions.CreateTopic, "t", new() { ReplicationFactor = 65537 }, "replicationFactor"),
            (SystemActions.CreateTopic, "t", new() { Settings = new Dictionary<string, string> { ["a\0b"] = "1" } }, "settings"),
            (SystemActions.AddPartitions, "t", new(), "partitions"),
            (SystemActions.SetRetention, "t", new(), "retentionMs"),
            (SystemActions.SetRetention, "t", new() { RetentionMs = -2 }, "retentionMs"),
            (SystemActions.ConfigureTopic, "t", new() { Defaults = [] }, "settings"),
            (SystemActions.ConfigureTopic, "t", new() { Defaults = [""] }, "defaults"),
            (SystemActions.DeleteRecords, "t", new(), "to"),
            (SystemActions.DeleteTopic, "t", new(Partition: 0), "partition"),
            (SystemActions.DeleteGroup, "g", new(Topic: "t"), "topic"),
            (SystemActions.ResetOffsets, "g", new("t", "latest") { Partitions = 1 }, "partitions"),
        ];
        foreach (var (action, target, request, field) in cases)
        {
            Assert.StartsWith($"'{field}'", await _system.PreviewFailsAsync(ErrorCodes.InvalidArgument, action, target, request));
        }

        Assert.Contains("internal", await _system.PreviewFailsAsync(
            ErrorCodes.ActionRefused, SystemActions.AddPartitions, "__consumer_offsets", new() { Partitions = 99 }));
    }

    private Task<SystemPreview> PreviewAsync(string action, string target, SystemActionRequest request) =>
        gateways.Admin.PreviewSystemActionAsync(_system.Name, action, target, request);

    /// <summary>A broker can take a moment to learn of a new topic.</summary>
    private async Task<SystemTopic> TopicAsync(string topic, Predicate<SystemTopic> holds)
    {
        SystemTopic? found = null;
        await _system.UntilAsync(async () =>
        {
            try
            {
                return holds(found = await gateways.Admin.GetSystemTopicAsync(_system.Name, topic));
            }
            catch (QuorateException error) when (error.Code == ErrorCodes.NotFound)
            {
                return false;
            }
        });
        return found!;
    }
}
