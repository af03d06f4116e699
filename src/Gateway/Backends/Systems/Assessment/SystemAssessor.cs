using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems.Assessment.Coverage;
using Quorate.Gateway.Backends.Systems.Assessment.Queues;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Backends.Systems.Assessment;

/// <summary>What the gateways have stored about the readers of one system.</summary>
internal sealed record StoredReaders
{
    /// <summary>By the key of each reader's id.</summary>
    public IReadOnlyDictionary<string, ReaderStall> Stalls { get; init; } = new Dictionary<string, ReaderStall>();

    /// <summary>Whether an operator has set a position.</summary>
    public Func<ReaderObservation, PartitionObservation, bool> IsReset { get; init; } = (_, _) => false;
}

/// <summary>The objects of one system after one poll.</summary>
internal sealed record SystemAssessment(
    IReadOnlyList<ReaderAssessment> Readers, IReadOnlyList<QueueAssessment> Queues, CoverageAssessment Coverage)
{
    public static readonly SystemAssessment None = new([], [], CoverageAssessment.Complete);
}

/// <summary>
/// Turns the memory of a system and a reading into new memory and an assessment. The function is pure, and runs once for
/// each poll. See ADR 46.
/// </summary>
internal static class SystemAssessor
{
    /// <summary>How long an object is remembered while incomplete readings lack it.</summary>
    private static readonly TimeSpan MaxAbsence = TimeSpan.FromSeconds(TrendTrack.KeptSeconds);

    /// <summary>The objects that a complete reading lacks are forgotten, and so are those of another server.</summary>
    public static (SystemMemory Memory, SystemAssessment Assessment) Assess(
        SystemMemory memory, Reading reading, StoredReaders stored)
    {
        var server = ServerIdentity.Of(reading.ServerIds) ?? memory.Server;
        if (ServerIdentity.AreDifferent(server, memory.Server))
        {
            memory = SystemMemory.Empty with { Coverage = memory.Coverage };
        }

        var (readerMemory, readers) = AssessReaders(memory, reading, stored);
        var (queueMemory, queues) = AssessQueues(memory, reading);
        var (coverageMemory, coverage) = CoverageAssessor.Assess(memory.Coverage, reading);
        return (new(server, readerMemory, queueMemory, coverageMemory), new(readers, queues, coverage));
    }

    private static (Dictionary<(string Name, string Source), ReaderMemory>, List<ReaderAssessment>) AssessReaders(
        SystemMemory memory, Reading reading, StoredReaders stored)
    {
        var logs = reading.Queues.Where(queue => queue.Counts.IsLog).ToLookup(log => log.Name);
        var next = new Dictionary<(string Name, string Source), ReaderMemory>(reading.Readers.Count);
        foreach (var group in reading.Readers.DistinctBy(KeyOf).GroupBy(reader => reader.Name))
        {
            var sources = group.Select(reader => (MemoryOf(reader), reader, ContextOf(reader))).ToList();
            foreach (var assessed in ReaderAssessor.Assess(sources))
            {
                next[KeyOf(assessed.Last!.Reader)] = assessed;
            }
        }

        var assessments = next.Values.Select(each => each.Last!).ToList();
        foreach (var (key, absent) in memory.Readers.Where(each => !next.ContainsKey(each.Key)))
        {
            if (MayExist(absent.ListedAt, reading))
            {
                next[key] = absent with { Track = absent.Track.Interrupted() };
            }
        }

        return (next, assessments);

        static (string, string) KeyOf(ReaderObservation reader) => (reader.Name, reader.Reads);

        ReaderMemory MemoryOf(ReaderObservation reader) => memory.Readers.GetValueOrDefault(KeyOf(reader), ReaderMemory.Empty);

        ReaderContext ContextOf(ReaderObservation reader) => new(reading.At)
        {
            Source = logs[reader.Reads].FirstOrDefault(),
            Patience = reading.Settings.PatienceOf(reader.Name, reader.Reads),
            Stall = stored.Stalls.Count == 0 ? null : stored.Stalls.GetValueOrDefault(RecordRow.KeyOf(reader.Id)),
            IsReset = part => stored.IsReset(reader, part),
        };
    }

    private static (Dictionary<string, QueueMemory>, List<QueueAssessment>) AssessQueues(SystemMemory memory, Reading reading)
    {
        var next = new Dictionary<string, QueueMemory>(reading.Queues.Count);
        var assessments = new List<QueueAssessment>(reading.Queues.Count);
        foreach (var queue in reading.Queues.Where(queue => !next.ContainsKey(queue.Name)))
        {
            var before = memory.Queues.GetValueOrDefault(queue.Name, QueueMemory.Empty);
            var (after, assessment) = QueueAssessor.Assess(before, queue, reading.At, reading.Settings);
            next[queue.Name] = after;
            assessments.Add(assessment);
        }

        for (var index = 0; index < assessments.Count; index++)
        {
            if (assessments[index] is { Jobs: { } jobs, Queue: { UrgentQueues: { } urgent } queue }
                && urgent.Any(name => next.GetValueOrDefault(name)?.Jobs?.IsBeingWorkedOff == true))
            {
                jobs = jobs with { OutrankedAt = jobs.ReadAt };
                next[queue.Name] = next[queue.Name] with { Jobs = jobs };
                assessments[index] = assessments[index] with { Jobs = jobs };
            }
        }

        foreach (var (name, absent) in memory.Queues.Where(each => !next.ContainsKey(each.Key)))
        {
            if (MayExist(absent.ListedAt, reading))
            {
                next[name] = absent with { Track = absent.Track.Interrupted() };
            }
        }

        return (next, assessments);
    }

    private static bool MayExist(DateTimeOffset listedAt, Reading reading) =>
        reading.Gaps.Count > 0 && reading.At - listedAt < MaxAbsence;
}
