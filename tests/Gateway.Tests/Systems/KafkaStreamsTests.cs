using Quorate.Gateway.Backends.Kafka;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>
/// Previews name the Kafka Streams applications that they stop. The stub has their groups and topics.
/// </summary>
[Collection(GuardedFixture.Name)]
public sealed class KafkaStreamsTests(GuardedFixture gateways) : IDisposable
{
    private static readonly SystemActionRequest Four = new() { Partitions = 4 };

    private readonly StubKafka _kafka = new();

    public void Dispose() => _kafka.Dispose();

    [Fact]
    public async Task Previews_NameTheApplicationsThatReadOrOwnATopic_AndNoOtherGroup()
    {
        _kafka.Create("clicks", partitions: 2);
        _kafka.Create("views");
        AddGroup("shop", "clicks");
        AddGroup("shop-v2", "clicks", "by-user-repartition");
        AddGroup("other", "views", "counts-changelog");
        _kafka.Grant(
            DocumentedPermissions.Systems, "Monitor depth and lag", "View messages and their timestamps",
            SystemActions.AddPartitions, SystemActions.DeleteTopic);
        await using var system =
            await Fronted.AddAsync(gateways, $"kafka://{_kafka.Address}?allow=add-partitions,delete-topic");

        var adding = await PreviewAsync(SystemActions.AddPartitions, "clicks", Four);
        var deleting = await PreviewAsync(SystemActions.DeleteTopic, "clicks", new());
        var own = await PreviewAsync(SystemActions.AddPartitions, "other-counts-changelog", Four);

        Assert.Matches("'shop-v2' reads this topic. It shuts down .* reset", AboutStreams(adding));
        Assert.Contains("'shop-v2' reads this topic. It shuts down", AboutStreams(deleting));
        Assert.Contains("application 'other' fails", AboutStreams(own));

        AddGroup("newcomer", "clicks", "counts-changelog");
        var outdated = Four with { Preview = adding.Id };
        await GuardedFixture.RefusedAsync(
            ErrorCodes.ActionRefused,
            gateways.Admin.ActOnSystemAsync(system.Name, SystemActions.AddPartitions, "clicks", outdated, "a test"));

        Task<SystemPreview> PreviewAsync(string action, string topic, SystemActionRequest request) =>
            gateways.Admin.PreviewSystemActionAsync(system.Name, action, topic, request);
    }

    [Theory]
    [InlineData("shop-prices-subscription-registration-topic", true)]
    [InlineData("shop-prices-subscription-response-topic", true)]
    [InlineData("shop-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic", true)]
    [InlineData("shop-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic", true)]
    [InlineData("shop-subscription-topic", false)]
    [InlineData("shop-changelog-copy", false)]
    public void TopicsOfForeignKeyJoins_AreInternal(string topic, bool isInternal) =>
        Assert.Equal(isInternal, KafkaTopics.IsOfStreams(topic));

    [Fact]
    public async Task GroupWithoutOffsets_IsNoGap_AndCanBeDeleted_UnlessItMayBeAShareGroup()
    {
        // The broker describes a group of the Streams protocol as it does a share group.
        _kafka.Create("shop-v2-counts-changelog");
        _kafka.Create("clicks");
        _kafka.Groups["shop-v2"] = new(0) { IsShare = true };
        _kafka.Groups["stateless"] = new(0) { IsShare = true };
        _kafka.Commits[("stateless", "clicks", 0)] = 0;
        _kafka.Grant(DocumentedPermissions.Systems, "Monitor depth and lag", SystemActions.DeleteGroup);
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{_kafka.Address}?allow=delete-group");
        await system.RowAsync<SystemLag>("stateless", _ => true);
        _kafka.Commits.Clear();
        await system.RowsAsync<SystemLag>(rows => rows.Count == 0);
        await system.UntilAsync(view => view.Gaps.Count == 0);

        _kafka.Groups["shop"] = new(0) { IsShare = true };
        await system.UntilAsync(view => view.Gaps.Any(gap => gap.Why.EndsWith(": 'shop'.", StringComparison.Ordinal)));
        await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.DeleteGroup, "shop");
        await system.ActAsync(SystemActions.DeleteGroup, "shop-v2");
        await system.ActAsync(SystemActions.DeleteGroup, "stateless");

        Assert.Equal("shop", Assert.Single(_kafka.Groups).Key);
    }

    private static string AboutStreams(SystemPreview preview) =>
        Assert.Single(preview.Consequences!, sentence => sentence.Contains("Streams"));

    private void AddGroup(string name, string reads, string? internalTopic = null)
    {
        _kafka.Groups[name] = new(1);
        _kafka.Commits[(name, reads, 0)] = 0;
        if (internalTopic is not null)
        {
            _kafka.Create($"{name}-{internalTopic}");
        }
    }
}
