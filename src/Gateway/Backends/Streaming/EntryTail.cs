using System.Runtime.CompilerServices;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Streaming;

/// <summary>Tails a Redis stream. The caller's positions are entry ids, and those of the <see cref="TailViewer"/> are offsets.</summary>
internal static class EntryTail
{
    public static async IAsyncEnumerable<TailMessage> FollowAsync(
        SystemTopics topics, IEntryLog log, string topic, TailOptions options, Rights rights,
        [EnumeratorCancellation] CancellationToken cancel)
    {
        ChosenTypes.Of(options.KeyType, options.ValueType).RequireNone();

        // A bare number is a time in milliseconds. Like a bare offset, it stops at the end of the stream.
        options = options with
        {
            Position = options.Position is null or Positions.Earliest or Positions.Latest ? options.Position
                : options.Position.Contains('-') ? $"0:{OffsetOf("position", options.Position)}"
                : $"{OffsetOf("position", options.Position)}",
            Until = options.Until is null or TailOptions.End or Positions.Earliest ? options.Until : $"0:{OffsetOf("until", options.Until)}",
        };
        var length = await SystemProblems.OrRefusedAsync(log.LengthAsync(topic));
        await foreach (var message in new TailViewer(topics, topic, options, rights).FollowAsync(cancel))
        {
            var progress = message.Progress;
            yield return message with
            {
                Position = IdOf(message.Position),
                Missed = [.. message.Missed.Select(range => range with { From = IdOf(range.From), To = IdOf(range.To) })],
                Progress = progress with
                {
                    Remaining = Math.Min(progress.Remaining, Math.Max(length - progress.Scanned, 1)),
                    Until = progress.Until is null ? null : IdOf(progress.Until),
                },
            };
        }
    }

    private static long OffsetOf(string field, string id) => EntryIds.OffsetOf(id.Contains('-') ? id : id + "-0")
        ?? throw new InvalidArgumentException(field, $"'{field}' must be the id of a stream entry, such as 1780000000000-0, but is '{id}'.");

    private static string IdOf(string position) => position == Positions.Earliest ? position : EntryIds.IdOf(Positions.Parse(position)![0]);
}
