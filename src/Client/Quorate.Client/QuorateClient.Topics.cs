namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Returns the partitions, settings and consumer groups of a topic in an attached Kafka.</summary>
    /// <exception cref="QuorateException"><c>not_found</c> if the topic does not exist.</exception>
    public Task<SystemTopic> GetSystemTopicAsync(string system, string topic, CancellationToken cancellation = default) =>
        GetAsync<SystemTopic>(Routes.OfSystem(system, "topics", topic), cancellation);

    /// <summary>Returns the ACLs that apply to a topic in an attached Kafka.</summary>
    /// <exception cref="QuorateException"><c>not_found</c> if the topic does not exist.</exception>
    public Task<SystemTopicAcls> GetSystemTopicAclsAsync(
        string system, string topic, CancellationToken cancellation = default) =>
        GetAsync<SystemTopicAcls>(Routes.OfSystem(system, "topics", topic, "acls"), cancellation);

    /// <summary>Returns the members and the lag of a consumer group in an attached Kafka.</summary>
    /// <exception cref="QuorateException"><c>not_found</c> if the group does not exist.</exception>
    public Task<SystemGroup> GetSystemGroupAsync(string system, string group, CancellationToken cancellation = default) =>
        GetAsync<SystemGroup>(Routes.OfSystem(system, "groups", group), cancellation);
}
