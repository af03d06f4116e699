namespace Quorate.Client;

/// <summary>A value and its version. Versions of one topic grow from write to write.</summary>
public sealed record SyncState<T>(T Value, long Version);

/// <summary>Other processes changed the value each time before an update could be written.</summary>
public sealed class SyncConflictException(string topic, int attempts)
    : Exception($"The update of state '{topic}' conflicted with other writers {attempts} times in a row.")
{
    public string Topic { get; } = topic;
}
