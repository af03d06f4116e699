using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive;

/// <summary>
/// The key under which the archive stores a change. A change that is replayed or reported by several gateways has one key and is stored once.
/// </summary>
internal static class ChangeKeys
{
    public static string Of(EventView change) => RecordRow.KeyOf($"{change.Topic} {change.Subject} {Identity(change)}");

    /// <summary>Releases without codes hashed these sentences, and the log replays their changes after an upgrade. Never reword them.</summary>
    private static string Identity(EventView change) => change.Code switch
    {
        null or "audit.action" => change.Message,
        "key.written" => $"The key {change.Subject} was written{Notice.Because(change.Arguments?.GetValueOrDefault("reason"))}.",
        "key.removed" => $"The key {change.Subject} is gone{Notice.Because(change.Arguments?.GetValueOrDefault("reason"))}.",
        "key.more_changed" => "More keys changed in this minute than are listed.",
        "queue.created" => $"The queue {change.Subject} was created.",
        "queue.deleted" => $"The queue {change.Subject} was deleted.",
        "queue.reconfigured" => $"The queue {change.Subject} got other settings in this minute.",
        "queue.dead_letters" => $"The queue {change.Subject} got dead letters in this minute.",
        _ => $"{change.Code} {string.Join(' ', change.Arguments?.Select(each => $"{each.Key}={each.Value}").Order(StringComparer.Ordinal).ToArray() ?? [])}",
    };
}
