using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>What a gateway has observed of one system over time. Members can be added but not renamed.</summary>
/// <param name="Address">A hash of the system's address, because a name can be reused for another server.</param>
/// <param name="Server">See <see cref="ServerIdentity"/>.</param>
internal sealed record SavedSystem(
    string Name, string? Address, string? Server, IReadOnlyList<SavedTrack> Tracks, SavedLeaders? Leaders);

/// <param name="ReadAt">The last reading, after which the leaders were not observed.</param>
/// <param name="Groups">The group of each member.</param>
internal sealed record SavedLeaders(
    DateTimeOffset ReadAt, IReadOnlyList<SavedLeader> Rows, Dictionary<string, string?> Groups);

internal sealed record SavedLeader(string Name, string? Leader, LeaderChange? Change, LeaderPeriod[] Periods);
