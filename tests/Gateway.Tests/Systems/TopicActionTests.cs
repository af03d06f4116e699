using Quorate.Gateway.Tests.CliCommands;
using static Quorate.Contracts.SystemActions;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>
/// A team configures, empties, deletes and replays its topic, on any <see cref="TestKafka"/>.
/// </summary>
[Collection(GuardedFixture.Name)]
[Trait("Category", "Slow")]
public sealed class TopicActionTests(GuardedFixture gateways) : IAsyncLifetime
{
    private const string Allow = "configure-topic,delete-records,delete-topic,create-topic,replay,reset-offsets,"
        + "delete-offsets,delete-group";

    private readonly TestKafka _kafka = TestKafka.Start();
    private Fronted _system = null!;
    private string _topic = "";
    private string _target = "";

    public async Task InitializeAsync()
    {
        _topic = await _kafka.CreateAsync(settings: new() { ["retention.ms"] = "-1", ["max.message.bytes"] = "50000" });
        _target = await _kafka.CreateAsync();
        await _kafka.ProduceAsync(_topic, 6, age: TimeSpan.FromDays(30));
        await _kafka.ProduceAsync(_topic, 4, value: """{"name": "M\u00fcller"}""");
        await _kafka.CommitAsync(_topic, 3);
        _system = await Fronted.AddAsync(gateways, $"kafka://{_kafka.Hosts}?allow={Allow}&payloads=open");
        await _system.RowAsync<SystemLag>(_kafka.Group, row => row.Behind == 7);
        await _system.AsTeamAsync(_topic, _target);
    }

    public async Task DisposeAsync()
    {
        await _system.DisposeAsync();
        await _kafka.DisposeAsync();
    }

    [Fact]
    public async Task Settings_ShowTheirSources_NameTheirLosses_AndReturnToTheirDefaults()
    {
        var reset = await PreviewAsync(ConfigureTopic, new() { Defaults = ["retention.ms"] });
        Assert.True(reset.Changes is [{ Before: "-1", BeforeSource: "topic", After.Length: 9 }]);
        Assert.True(reset.Changes[0].AfterSource is "broker" or "default");
        Says(reset, "deletes up to 6 records", $"'{_kafka.Group}' has not read up to 3");
        Assert.StartsWith("'defaults'", await FailsAsync(
            ErrorCodes.InvalidArgument, ConfigureTopic, new() { Defaults = ["retention.mss"] }));
        await FailsAsync(ErrorCodes.ActionRefused, ConfigureTopic, Setting("unknown", "1"));

        Says(await ActAsync(ConfigureTopic, Setting("cleanup.policy", "compact")), "Compaction permanently deletes");
        await UntilAsync(settings => settings.Any(each => each is { Name: "cleanup.policy", Value: "compact" }));
        Says(await ActAsync(ConfigureTopic, new() { Defaults = ["retention.ms"] }), "no effect");
        await UntilAsync(settings => settings.Any(each => each is { Name: "retention.ms", IsDefault: true })
            && settings.Any(each => each is { Name: "max.message.bytes", Value: "50000" }));

        Says(
            await PreviewAsync(ConfigureTopic, Setting("cleanup.policy", "compact,delete")), "deletes up to 6 records");
        Assert.Contains("cleanup.policy", await FailsAsync(ErrorCodes.ActionRefused, DeleteRecords, new(To: "latest")));

        Task UntilAsync(Predicate<IReadOnlyList<SystemTopicSetting>> holds) =>
            _system.UntilAsync(
                async () => holds((await _system.Actor.GetSystemTopicAsync(_system.Name, _topic)).Settings!));
    }

    [Fact]
    public async Task Records_AreDeletedUpToAnOffsetOrATime_ButNeverThoseAfterThePreview()
    {
        var epochMs = $"{DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()}";
        Assert.Contains(
            "beyond the end", await FailsAsync(ErrorCodes.InvalidArgument, DeleteRecords, new(To: epochMs)));
        Assert.Contains(
            "zone", await FailsAsync(ErrorCodes.InvalidArgument, DeleteRecords, new(To: "2026-05-01T08:00:00")));
        Says(await PreviewAsync(ResetOffsets, new(_topic, epochMs), _kafka.Group), "beyond the end of partition 0");

        var first = await ActAsync(DeleteRecords, new(To: "2"));
        Assert.DoesNotContain(first.Consequences!, each => each.Contains(_kafka.Group));

        // No poll needs to have seen this commit.
        await _kafka.CommitAsync(_topic, 4);
        var yesterday = $"{DateTime.UtcNow.AddDays(-1):O}";
        Says(await ActAsync(
            DeleteRecords, new(To: yesterday)), "deletes 4 records", $"'{_kafka.Group}' has not read up to 2");

        var all = await ActAsync(DeleteRecords, new(To: "latest"), between: () => _kafka.ProduceAsync(_topic, 5));

        Assert.Equal([new($"{_topic}:0", "6", "10")], all.Changes);
        Assert.Equal(5, (await _system.LookAsync("messages", _topic)).Items.Count);
        await RefusedAsync(ErrorCodes.ActionRefused, ApplyAsync(DeleteRecords, new(To: "latest", Preview: all.Id)));
    }

    [Fact]
    public async Task Deletion_InOnePartition_NamesAGroupThatHasCommittedOnlyInAnother()
    {
        _topic = await _kafka.CreateAsync(partitions: 2);
        await _kafka.ProduceAsync(_topic, 4);
        await _kafka.ProduceAsync(_topic, 3, partition: 1);
        await _kafka.CommitAsync(_topic, 4);
        await _system.AsTeamAsync(_topic);

        var preview = await PreviewAsync(DeleteRecords, new(To: "latest", Partition: 1));

        Says(preview, "keeps 0 records there", $"'{_kafka.Group}' has not read up to 3");
    }

    [Fact]
    public async Task ShownPosition_SelectsItsPartitionsAndOffsets()
    {
        _topic = await _kafka.CreateAsync(partitions: 2);
        await _kafka.ProduceAsync(_topic, 4);
        await _kafka.ProduceAsync(_topic, 4, partition: 1);
        await _kafka.CommitAsync(_topic, 3);
        await _kafka.CommitAsync(_topic, 1, partition: 1);
        await _system.AsTeamAsync(_topic);
        var page = await gateways.Admin.SearchSystemMessagesAsync(_system.Name, _topic, "2", limit: 1);

        var one = await PreviewAsync(ResetOffsets, new(_topic, "1:3"), _kafka.Group);
        var both = await PreviewAsync(ResetOffsets, new(_topic, "0:0,1:3"), _kafka.Group);
        var all = await PreviewAsync(DeleteRecords, new(To: page.Cursor));
        var deletion = await ActAsync(DeleteRecords, new(To: "1:1"));

        Assert.Equal([new($"{_topic}:1", "1", "3")], one.Changes);
        Assert.Equal("The group will skip 2 records, and will read 3 records again.", both.Consequences![0]);
        Assert.Equal(["2", "3"], all.Changes.Select(change => change.After).Order());
        Assert.Equal([new($"{_topic}:1", "0", "1")], deletion.Changes);
        Assert.Contains("names partition 1", await RejectedAsync(new(To: "1:2", Partition: 0)));
        Assert.Contains("names partition 7", await RejectedAsync(new(To: "0:1,7:2")));
        Assert.Contains("of another topic", await RejectedAsync(new(To: "0:1@abc")));

        Task<string> RejectedAsync(SystemActionRequest request) =>
            FailsAsync(ErrorCodes.InvalidArgument, DeleteRecords, request);
    }

    [Theory]
    [InlineData(DeleteRecords, null, null)]
    [InlineData(DeleteTopic, null, null)]
    [InlineData(ConfigureTopic, "retention.ms", "86400000")]
    [InlineData(ConfigureTopic, "retention.bytes", "1")]
    [InlineData(ConfigureTopic, "cleanup.policy", "compact")]
    public async Task Loss_ThatThePreviewDidNotReport_IsRefused(string action, string? setting, string? value)
    {
        var request = setting is null ? new(To: action == DeleteRecords ? "latest" : null) : Setting(setting, value!);
        await _kafka.CommitAsync(_topic, 10);

        // The first preview names no loss, and the second a smaller one. Then the group advances.
        await RefusedAsync(ErrorCodes.ActionRefused, ActAfterCommitAsync(4));
        await RefusedAsync(ErrorCodes.ActionRefused, ActAfterCommitAsync(3));
        Says(await ActAfterCommitAsync(5), _kafka.Group);

        Task<SystemPreview> ActAfterCommitAsync(long offset) =>
            ActAsync(action, request, between: () => _kafka.CommitAsync(_topic, offset));
    }

    [Fact]
    public async Task Loss_ThatMovesToAnotherPartition_IsRefused()
    {
        var topic = await _kafka.CreateAsync(partitions: 2);
        await _kafka.ProduceAsync(topic, 2);
        await _kafka.ProduceAsync(topic, 2, partition: 1);
        await CommitAsync(1, 2);
        var preview = await gateways.Admin.PreviewSystemActionAsync(
            _system.Name, DeleteRecords, topic, new(To: "latest"));

        await CommitAsync(2, 1);

        await RefusedAsync(ErrorCodes.ActionRefused, gateways.Admin.ActOnSystemAsync(
            _system.Name, DeleteRecords, topic, new(To: "latest", Preview: preview.Id), "a test"));

        async Task CommitAsync(long first, long second)
        {
            await _kafka.CommitAsync(topic, first);
            await _kafka.CommitAsync(topic, second, partition: 1);
        }
    }

    [Fact]
    public async Task SizeLimit_AppliesBesideAProducer_AndATimestampLimitIsNamed()
    {
        Says(
            await PreviewAsync(ConfigureTopic, Setting("message.timestamp.before.max.ms", "60000")), "rejects records");
        await ActAsync(
            ConfigureTopic, Setting("retention.bytes", "99999"), between: () => _kafka.ProduceAsync(_topic, 2));
    }

    [Fact]
    public async Task Records_AreDeleted_WithAnEmptyCleanupPolicy()
    {
        var topic = await _kafka.CreateAsync(settings: new() { ["cleanup.policy"] = "" });
        await _kafka.ProduceAsync(topic, 2);

        var preview = await gateways.Admin.PreviewSystemActionAsync(_system.Name, DeleteRecords, topic, new(To: "1"));

        await gateways.Admin.ActOnSystemAsync(
            _system.Name, DeleteRecords, topic, new(To: "1", Preview: preview.Id), "a test");
    }

    [Fact]
    public async Task Topic_IsDeleted_OnlyAsItWasPreviewed()
    {
        await RefusedAsync(
            ErrorCodes.ActionRefused, ActAsync(DeleteTopic, new(), between: () => _kafka.ProduceAsync(_topic, 1)));
        var preview = await PreviewAsync(DeleteTopic, new());
        Says(preview, "11 records", $"'{_kafka.Group}' reads the topic", "newest record");
        await RefusedAsync(ErrorCodes.ActionRefused, ApplyAsync(DeleteTopic, new(Preview: preview.Id.Split('~')[0])));
        Assert.Contains(
            "internal", await _system.PreviewFailsAsync(ErrorCodes.ActionRefused, DeleteTopic, "__consumer_offsets"));
        Assert.Contains("internal", await _system.PreviewFailsAsync(ErrorCodes.ActionRefused, DeleteTopic, "_schemas"));

        await ApplyAsync(DeleteTopic, new(Preview: preview.Id));
        await _system.UntilAsync(
            () => Task.FromResult(!_system.Watch.Picture.Rows[SystemFacets.Queues].Any(row => row.Name == _topic)));

        await ActAsync(CreateTopic, new() { Partitions = 1, ReplicationFactor = 1 });
        await _kafka.ProduceAsync(_topic, 11);
        await _kafka.CommitAsync(_topic, 3);
        await RefusedAsync(ErrorCodes.ActionRefused, ApplyAsync(DeleteTopic, new(Preview: preview.Id)));
    }

    [Theory]
    [InlineData(DeleteGroup)]
    [InlineData(DeleteOffsets)]
    public async Task Team_UndoesADeletion_AfterTheGroupHasLostItsRows(string action)
    {
        var deleted = await ActAsync(action, new(action == DeleteOffsets ? _topic : null), _kafka.Group);
        Assert.Equal(action == DeleteGroup, deleted.Consequences!.Any(each => each.Contains("may not describe")));
        await _system.UntilAsync(async () => (await _system.Actor.ListSystemRowsAsync<SystemLag>()).Items is []);

        var undo = await ActAsync(ResetOffsets, new(_topic, "previous"), _kafka.Group);

        Assert.Equal([new($"{_topic}:0", null, "3")], undo.Changes);
        await RefusedAsync(ErrorCodes.Forbidden, PreviewAsync(ResetOffsets, new(_topic, "previous"), "another"));
    }

    [Fact]
    public async Task Replay_SaysWhatRemains_AndTheTopicCountsIt()
    {
        var filtered = new SystemActionRequest(To: _target, Count: 3)
        {
            Filter = new Dictionary<string, string> { ["text"] = "Müller" },
        };
        var matches = await ActAsync(Replay, filtered);
        Assert.Equal(["0:6", "0:7", "0:8"], matches.Changes.Select(change => change.Subject));
        Assert.Equal(1, matches.Remaining);
        Assert.Equal(3, (await _system.LookAsync("messages", _target, text: "müller")).Items.Count);

        var line = $"system act {_system.Name} replay {_topic} --to {_target} --count 4 --yes --reason r";
        Assert.Contains("Up to 3 remain", (await gateways.Plain.QuorateAsync(line, gateways.Plain.Token)).Succeeded());
        await _system.RowAsync<SystemQueue>(_topic, row => row.Unreplayed == 3);

        await ActAsync(ResetOffsets, new(_topic, "1"), "quorate-replay");
        await _system.RowAsync<SystemQueue>(_topic, row => row.Unreplayed == 6);
        Assert.Null((await ActAsync(Replay, new(To: _target))).Remaining);

        await _kafka.TransactAsync(_topic, 1, commits: false);
        await _system.RowAsync<SystemQueue>(_topic, row => row is { Unreplayed: 0, Depth: 12 });
        await _system.RowAsync<SystemQueue>(_target, row => row.Unreplayed is null);
    }

    [Fact]
    public async Task FilteredReplay_CopiesEachMessageOnce_UntilAResetToTheStart()
    {
        var filtered = new SystemActionRequest(To: _target, Count: 2)
        {
            Filter = new Dictionary<string, string> { ["text"] = "Müller" },
        };
        await _kafka.ProduceAsync(_topic, 2);

        Assert.Equal(["0:6", "0:7"], await ReplayAsync(filtered));
        Assert.Equal(["0:8", "0:9"], await ReplayAsync(filtered));
        await FailsAsync(ErrorCodes.ActionRefused, Replay, filtered);
        await _system.RowAsync<SystemQueue>(_topic, row => row.Unreplayed == 8);
        Assert.Equal(["0:0–5", "0:10–10"], await ReplayAsync(new(To: _target, Count: 7)));
        Assert.Equal(11, (await _system.LookAsync("messages", _target)).Items.Count);

        await ActAsync(ResetOffsets, new(_topic, "0"), "quorate-replay");
        Assert.Equal(["0:6", "0:7"], await ReplayAsync(filtered));
        await ActAsync(ResetOffsets, new(_topic, "earliest"), "quorate-replay");
        Assert.Equal(["0:0–11"], await ReplayAsync(new(To: _target)));

        async Task<IEnumerable<string>> ReplayAsync(SystemActionRequest request) =>
            (await ActAsync(Replay, request)).Changes.Select(change => change.Subject);
    }

    [Fact]
    public async Task Cli_PrintsLag()
    {
        Assert.Matches($@"{_kafka.Group} +{_topic} +\w+ +7 +records", (await LagAsync("")).Succeeded());
        Assert.Matches(@" 0 +3 +10 +7", (await LagAsync($"--partitions --topic {_topic}")).Succeeded());
        (await LagAsync("--group missing")).Failed(66, "No known group");

        Task<Shell.Outcome> LagAsync(string options) =>
            gateways.Plain.QuorateAsync($"system lag {_system.Name} {options}", gateways.Plain.Token);
    }

    private static SystemActionRequest Setting(string name, string value) =>
        new() { Settings = new Dictionary<string, string> { [name] = value } };

    private static void Says(SystemPreview preview, params string[] phrases) =>
        Assert.All(phrases, phrase => Assert.Contains(phrase, string.Join('\n', preview.Consequences!)));

    private Task<string> FailsAsync(string code, string action, SystemActionRequest request) =>
        _system.PreviewFailsAsync(code, action, _topic, request);

    private Task<SystemPreview> PreviewAsync(string action, SystemActionRequest request, string? group = null) =>
        _system.Actor.PreviewSystemActionAsync(_system.Name, action, group ?? _topic, request);

    private Task<SystemPreview> ApplyAsync(string action, SystemActionRequest request, string? group = null) =>
        _system.Actor.ActOnSystemAsync(_system.Name, action, group ?? _topic, request, "a test");

    private async Task<SystemPreview> ActAsync(
        string action, SystemActionRequest request, string? group = null, Func<Task>? between = null)
    {
        var preview = await PreviewAsync(action, request, group);
        await (between?.Invoke() ?? Task.CompletedTask);
        return await ApplyAsync(action, request with { Preview = preview.Id }, group);
    }
}
