using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>What a poll read of one key: a lock, or a queue with its groups.</summary>
internal sealed record KeyObservation(SystemLock? Lock, QueueObservation? Queue, IReadOnlyList<ReaderObservation> Groups)
{
    public string Key => Lock?.Name ?? Queue!.Name;

    public static KeyObservation Of(SystemLock row) => new(row, null, []);

    public static KeyObservation Of(QueueObservation queue, params IReadOnlyList<ReaderObservation> groups) =>
        new(null, queue, groups);

    public KeyObservation AsUnread() =>
        new(Lock is null ? null : Reading.AsUnknown(Lock), Queue?.AsUnread(), [.. Groups.Select(group => group.AsUnread())]);
}
