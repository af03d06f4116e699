namespace Quorate.Gateway.Backends.Adapters;

/// <summary>Describes topics and consumer groups. The endpoint adds their lag and rates from the last poll.</summary>
internal interface ITopicCatalog
{
    /// <returns>Null if the topic does not exist.</returns>
    Task<SystemTopic?> DescribeTopicAsync(string topic);

    /// <returns>Null if the topic does not exist.</returns>
    Task<SystemTopicAcls?> ListAclsAsync(string topic);

    /// <returns>The topics in which the group has offsets now; empty if they cannot be read.</returns>
    Task<List<string>> ListCommittedTopicsAsync(string group);

    /// <param name="polled">The group's rows of the last poll. The result has them with the current commits.</param>
    /// <returns>Null if the group does not exist.</returns>
    Task<SystemGroup?> DescribeGroupAsync(string group, IReadOnlyList<SystemLag> polled);
}
