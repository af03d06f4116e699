namespace Quorate.Contracts;

/// <summary>A Redis stream and its consumer groups. Names are escaped like the names of keys.</summary>
/// <param name="Length">The number of entries.</param>
/// <param name="FirstId">The id of the oldest entry; null if the stream is empty.</param>
/// <param name="LastId">The id of the newest entry; null if the stream is empty.</param>
/// <param name="GroupCount">The number of consumer groups.</param>
/// <param name="Groups">The first 1,000 consumer groups.</param>
public sealed record SystemStreamView(string Name, long Length, string? FirstId, string? LastId, long GroupCount, IReadOnlyList<SystemStreamGroup> Groups);

/// <summary>A consumer group of a Redis stream.</summary>
/// <param name="Consumers">The number of registered consumers, including idle ones.</param>
/// <param name="Pending">The number of entries that were delivered but not acknowledged.</param>
/// <param name="LastDeliveredId">The id of the last entry that was delivered to the group.</param>
/// <param name="Undelivered">The number of retained entries that have not been delivered; null if Redis does not report it.</param>
public sealed record SystemStreamGroup(string Name, long Consumers, long Pending, string LastDeliveredId, long? Undelivered);
