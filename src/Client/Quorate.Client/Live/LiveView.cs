using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Quorate.Client;

/// <summary>The complete state of one of the six views after a change. It is immutable.</summary>
public sealed class LiveView<TRow>
    where TRow : SystemRow
{
    private LiveView(List<TRow> rows, RowsPayload<TRow> payload)
    {
        Rows = rows.AsReadOnly();
        Total = payload.Total;
        IsTruncated = payload.IsTruncated;
        Missing = payload.Missing;
    }

    /// <summary>The rows that the REST route returns for the same filter, in the same order.</summary>
    public IReadOnlyList<TRow> Rows { get; }

    /// <summary>The number of rows that match the filter and that the caller may read.</summary>
    public long Total { get; }

    /// <summary>Whether more rows match than <see cref="ViewFilter.Limit"/> allows.</summary>
    public bool IsTruncated { get; }

    /// <summary>The regions and systems whose rows are absent or out of date.</summary>
    public IReadOnlyList<MissingRegion> Missing { get; }

    /// <summary>Applies the snapshots and deltas of one topic.</summary>
    internal static async IAsyncEnumerable<LiveView<TRow>> FollowAsync(
        IAsyncEnumerable<LiveMessage> messages, [EnumeratorCancellation] CancellationToken cancellation)
    {
        List<TRow> rows = [];
        await foreach (var message in messages.WithCancellation(cancellation))
        {
            // A snapshot follows.
            if (message.Kind == LiveKinds.Missed)
            {
                continue;
            }

            var payload = message.Payload.Deserialize(ClientJson.Of<RowsPayload<TRow>>())!;
            rows = message.Kind == LiveKinds.Snapshot ? [.. payload.Items] : Apply(payload, rows);
            yield return new(rows, payload);
        }
    }

    private static List<TRow> Apply(RowsPayload<TRow> delta, List<TRow> before)
    {
        var dropped = delta.Items.Select(IdentityOf).Concat(delta.Removed).ToHashSet();
        var rows = before.FindAll(row => !dropped.Contains(IdentityOf(row)));
        foreach (var (row, position) in delta.Items.Zip(delta.Positions))
        {
            rows.Insert(position, row);
        }

        return rows;
    }

    private static RowIdentity IdentityOf(TRow row) => new(row.Id, row.Region);
}
