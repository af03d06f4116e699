using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Streaming;

/// <summary>What the gateways remember about a stream's group, so that they can report what Redis forgets.</summary>
/// <param name="Acknowledged">The position after the last acknowledged entry.</param>
internal sealed record StreamBookmark(string? Acknowledged = null)
{
    private const int MaxRanges = 50;

    private const string Recreated =
        "The group no longer existed, and was created again at the oldest entry. Acknowledged entries can be delivered again.";

    private const string MovedBack =
        "Acknowledged entries can be delivered again, because the group was moved back or Redis lost writes. It had reached";

    /// <summary>The ranges that a batch has reported. They are repeated if that batch is delivered again.</summary>
    public IReadOnlyList<MissedRecords> Missed { get; init; } = [];

    /// <summary>The first entry of that batch.</summary>
    public string? MissedBefore { get; init; }

    /// <summary>Adds what the bookmark shows to a batch, and updates the bookmark.</summary>
    /// <param name="isCreated">Whether the request has created the group.</param>
    public static async Task<ConsumedRecords> CompleteAsync(ConsumedRecords batch, PartitionLeases leases, bool isCreated)
    {
        if (batch.Records is not [{ Position: var first }, ..])
        {
            return batch;
        }

        var known = leases.ReadStream();
        List<MissedRecords> missed = [.. known?.MissedBefore == first ? known!.Missed.Union(batch.Missed) : batch.Missed];
        if (known is null || batch.Missed.Count > 0)
        {
            await leases.TryWriteAsync((known ?? new()) with { Missed = [.. missed.Take(MaxRanges)], MissedBefore = first });
        }

        var warning = isCreated && known is not null ? Recreated : known?.WarningAt(first);
        return batch with { Missed = missed, Warning = ReadWarnings.Join(batch.Warning, warning) };
    }

    private string? WarningAt(string first) =>
        EntryIds.Parse(Acknowledged)?.CompareTo(EntryIds.Parse(first).GetValueOrDefault()) > 0
            ? $"{MovedBack} {Acknowledged}."
            : null;
}
