using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems.Assessment;
using Quorate.Gateway.Backends.Systems.Assessment.Coverage;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>
/// Holds the memory of one attached system between its polls, and exchanges parts of it with the other gateways.
/// <see cref="SystemAssessor"/> makes every decision.
/// </summary>
internal sealed class SystemTracker
{
    /// <summary>After an edit, the last poll of the former connection can overlap the first of the new one.</summary>
    private readonly Lock _gate = new();

    private volatile SystemMemory _memory = SystemMemory.Empty;

    public SystemMemory Memory => _memory;

    /// <summary>By the key of each reader's id.</summary>
    public SharedObservations<ReaderStall> Stalls { get; } = new();

    /// <param name="resets">The offsets that operators have set.</param>
    public SystemAssessment Assess(Reading reading, OffsetHistory? resets = null)
    {
        lock (_gate)
        {
            var stalls = Stalls.Stored();
            var stored = new StoredReaders { Stalls = stalls?.Items ?? [], IsReset = IsReset };
            var (memory, assessment) = SystemAssessor.Assess(_memory, reading, stored);
            _memory = memory;
            Stalls.Offer(stalls, new(reading.At, StallsAfter(reading, assessment, stored)));
            return assessment;
        }

        bool IsReset(ReaderObservation reader, PartitionObservation part) =>
            resets?.Explains(reader.Name, reader.Reads, part.Partition, part.Delivered) == true;
    }

    /// <summary>Records a failed poll.</summary>
    public void Interrupt() => Change(memory => memory.Interrupted());

    /// <summary>A new connection cannot tell a withdrawn permission from one that its user never had.</summary>
    public void Reconnect() => Change(memory => memory with { Coverage = CoverageMemory.Empty });

    /// <inheritdoc cref="SystemMemory.After"/>
    public void Restore(string? server, IEnumerable<SavedTrack> tracks, DateTimeOffset now) =>
        Change(memory => memory.After(server, tracks, now));

    /// <summary>An incomplete reading does not end the stalls of the readers that it lacks.</summary>
    private static Dictionary<string, ReaderStall> StallsAfter(
        Reading reading, SystemAssessment assessment, StoredReaders stored)
    {
        var stalls = reading.Gaps.Count > 0 ? stored.Stalls.ToDictionary() : [];
        foreach (var reader in assessment.Readers)
        {
            if (reader.Stall is { } stall)
            {
                stalls[RecordRow.KeyOf(reader.Reader.Id)] = stall;
            }
            else if (stalls.Count > 0)
            {
                stalls.Remove(RecordRow.KeyOf(reader.Reader.Id));
            }
        }

        return stalls.OrderByDescending(each => each.Value.Since).ThenBy(each => each.Key, StringComparer.Ordinal)
            .Take(ReaderStall.MaxShared).ToDictionary();
    }

    private void Change(Func<SystemMemory, SystemMemory> change)
    {
        lock (_gate)
        {
            _memory = change(_memory);
        }
    }
}
