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
