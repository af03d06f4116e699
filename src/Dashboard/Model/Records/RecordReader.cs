using System.Runtime.CompilerServices;

namespace Quorate.Dashboard.Model.Records;

/// <summary>
/// Reads the records that a query selects, and notes what was left out. It uses a tail if the system allows it, and otherwise pages of messages. Each
/// enumeration continues where the previous one stopped.
/// </summary>
public sealed class RecordReader
{
    internal const int PageSize = 100;

    private const int Newest = 50;
    private const int MaxNotices = 10;

    private readonly (QuorateClient Client, string System, string Topic) _source;
    private readonly RecordQuery _query;
    private string? _position;
    private string? _until;

    internal RecordReader(QuorateClient client, IdentityView? user, SystemView system, string topic, RecordQuery query)
    {
        _source = (client, system.Name, topic);
        _query = query;
        UsesTail = MayTail(user, system, topic);
    }

    internal bool UsesTail { get; private set; }

    internal bool IsLive => UsesTail && _query.Follows;

    internal bool HasStarted { get; private set; }

    internal bool IsComplete { get; private set; }

    internal long Scanned { get; private set; }

    /// <summary>An upper bound on the records that are still to be scanned; null if it is unknown.</summary>
    internal long? Remaining { get; private set; }

    internal string? Warning { get; private set; }

    /// <summary>What the read cannot reach, although it ends.</summary>
    internal string? Unreached { get; private set; }

    internal bool HasGaps => Unreached is not null || Missed.Count + Skipped.Count + Undecoded > 0;

    /// <summary>The most recent ranges that were not delivered.</summary>
    internal List<MissedRecords> Missed { get; } = [];

    internal List<SystemGap> Skipped { get; } = [];

    /// <summary>One of <see cref="PayloadPolicies"/>; null if the records are complete.</summary>
    internal string? PayloadsHidden { get; private set; }

    internal long Undecoded { get; private set; }

    internal string? UndecodedReason { get; private set; }

    internal static bool Allows(SystemView system, string capability) => system.Capabilities?.Contains(capability) == true;

    /// <summary>A tail needs the grant on payloads. A page has the positions, times and sizes without it.</summary>
    /// <param name="user">Null until the gateway has identified the user.</param>
    internal static bool MayTail(IdentityView? user, SystemView system, string topic) =>
        Allows(system, SystemCapabilities.Tail)
        && (user is null || PayloadPolicies.Allows(system.Payloads, user.Grants, system.Name, topic));

    /// <summary>Returns the first record, or null if there is none.</summary>
    internal async Task<RecordItem?> FirstAsync(CancellationToken cancel)
    {
        await foreach (var batch in ReadAsync(cancel))
        {
            if (batch is [var first, ..])
            {
                return first;
            }
        }

        return null;
    }

    /// <summary>A batch is empty if it only reports progress.</summary>
    internal async IAsyncEnumerable<List<RecordItem>> ReadAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        var partitions = _query.Partitions;
        await using var tail = TailAsync(cancel).GetAsyncEnumerator(cancel);
        while (!IsComplete && await NextAsync(tail, cancel) is { } batch)
        {
            HasStarted = true;
            yield return batch.FindAll(item => partitions is [] || partitions.Contains(item.Record.Partition));

            // Messages that are already buffered must not keep the circuit from handling a click on Cancel.
            await Task.Yield();
            cancel.ThrowIfCancellationRequested();
        }
    }

    private static void Note<T>(List<T> notices, IEnumerable<T>? more)
    {
        notices.AddRange((more ?? []).Except(notices).ToList());
        notices.RemoveRange(0, Math.Max(notices.Count - MaxNotices, 0));
    }

    private async Task<List<RecordItem>?> NextAsync(IAsyncEnumerator<List<RecordItem>> tail, CancellationToken cancel)
    {
        try
        {
            return !UsesTail ? await ReadPageAsync(cancel) : await tail.MoveNextAsync() ? tail.Current : null;
        }
        catch (QuorateException failure) when (UsesTail && !HasStarted && failure.Code == ErrorCodes.SystemUnavailable && _query.Start != RecordQuery.Latest)
        {
            // A tail cannot start while a partition has no leader. A page has the other partitions, and names those that it skips.
            var page = await ReadPageAsync(cancel);
            (UsesTail, Warning) = (false, failure.Message);
            return page;
        }
        catch (QuorateException failure) when (UsesTail && !HasStarted && failure.Code == ErrorCodes.Forbidden)
        {
            // The grant was revoked after the page had opened.
            UsesTail = false;
            return await ReadPageAsync(cancel);
        }
    }

    private async IAsyncEnumerable<List<RecordItem>> TailAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        var (scanned, undecoded, from) = (Scanned, Undecoded, _position is null ? _query.From : null);
        var options = _query.ToOptions(_position ?? (from is null ? _query.Start : null), from) with
        {
            Partition = _query.Partitions is [var only] ? only : null,
            Newest = _position is null && _query.WantsNewest ? Newest : null,
            Until = _query.Follows ? null : _until ?? TailOptions.End,
        };
        await foreach (var message in _source.Client.TailRecordsAsync(_source.System, _source.Topic, options, cancel))
        {
            // The next enumeration may have started, and must not find its position moved.
            cancel.ThrowIfCancellationRequested();
            var progress = message.Progress;
            (_position, _until, IsComplete, Warning) =
                (message.Cursor ?? message.Position, progress.Until, progress.IsComplete, message.Warning);
            Unreached = progress.Unreached ?? Unreached;
            (Scanned, Remaining) = (scanned + progress.Scanned, progress.Remaining);
            (Undecoded, UndecodedReason) = (undecoded + progress.Undecoded, progress.UndecodedReason ?? UndecodedReason);
            Note(Missed, message.Missed);
            yield return [.. message.Records.Select(record => new RecordItem(record))];
        }
    }

    private async Task<List<RecordItem>> ReadPageAsync(CancellationToken cancel)
    {
        var from = _position is null ? _query.From : null;
        var offset = _query.Start == RecordQuery.Earliest || _query is { Start: null, HasFilter: true } ? "0" : from is null ? _query.Start : null;
        var start = _query.Partitions is [var only] && offset?.All(char.IsAsciiDigit) == true ? $"{only}:{offset}" : offset;
        var page = await _source.Client.ReadMessagesAsync(
            _source.System, _source.Topic, _query.ToOptions(_position ?? start, from),
            _query.WantsNewest ? Newest : PageSize, cancel);
        cancel.ThrowIfCancellationRequested();
        if (page is { Scanned: 0, Next: not null } && (page.Cursor ?? page.Next) == _position)
        {
            throw new InvalidOperationException($"The system returned no records at {_position}.");
        }

        (_position, IsComplete, Scanned) = (page.Cursor ?? page.Next, page.Next is null, Scanned + page.Scanned);
        Remaining = page.Length - Scanned is { } rest ? Math.Max(rest, 0) : null;
        Note(Skipped, page.Skipped);
        PayloadsHidden = page.PayloadsHidden;
        return [.. page.Items.Select(entry => PayloadsHidden is { } policy ? RecordItem.Hidden(entry, policy) : RecordItem.Of(entry))];
    }
}
