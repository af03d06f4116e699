using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Adapters;

/// <summary>The observations of one poll of a system.</summary>
internal sealed class Reading(DateTimeOffset at)
{
    public DateTimeOffset At => at;

    /// <summary>Null if the system is only tested, and not attached.</summary>
    public ReplayCheckpoints? Checkpoints { get; init; }

    /// <summary>False for the test of a connection string, which must not write, and must not leave loops running.</summary>
    public bool MayWatch { get; init; }

    /// <summary>By the address of each server.</summary>
    public SharedObservations<ServerPast> Servers { get; init; } = new();

    public ObjectSettings Settings { get; set; } = ObjectSettings.Default;

    /// <summary>The members, leaders, locks and conflicts. One poll shows their states.</summary>
    public List<SystemRow> Rows { get; } = [];

    public List<QueueObservation> Queues { get; } = [];

    public List<ReaderObservation> Readers { get; } = [];

    /// <summary>The lists and streams behind the rows of job queues. They are not listed, but each has a depth series under its key.</summary>
    public List<SystemQueue> RawRows { get; } = [];

    public HashSet<SystemGap> Gaps { get; } = [];

    /// <summary>The requests that have succeeded since the previous reading.</summary>
    public List<SystemRequest> Succeeded { get; } = [];

    /// <summary>The requests that have failed since the previous reading.</summary>
    public List<RequestFailure> Failures { get; } = [];

    /// <summary>
    /// Identifies the system, most stable id first. Readings with no id in common are of different systems. Empty if
    /// the system cannot be identified.
    /// </summary>
    public List<string> ServerIds { get; } = [];

    /// <summary>Marks a row that could not be read again. It keeps its last known values.</summary>
    public static TRow AsUnknown<TRow>(TRow row)
        where TRow : SystemRow => row.State == SystemStates.Unknown ? row : (TRow)((SystemRow)row with { State = SystemStates.Unknown, LastState = row.State });

    /// <param name="request">The request, or the name of the only facet that is incomplete.</param>
    public void GapIf(bool isIncomplete, string request, string why) => Gaps.UnionWith(isIncomplete ? [new(request, why)] : []);

    /// <summary>Adds a gap of data that the backend has read before, and whose absence no row shows.</summary>
    public void AddLoss(SystemGap gap)
    {
        Gaps.Add(gap);
        Failures.Add(new(gap.Request, gap) { IsLoss = true });
    }

    /// <returns>Nothing when it fails, which is noted as a gap.</returns>
    public async Task<T?> OrGapAsync<T>(Task<T> asked)
    {
        await OrGapAsync((Task)asked);
        return asked.IsCompletedSuccessfully ? asked.Result : default;
    }

    public async Task OrGapAsync(Task asked)
    {
        try
        {
            await asked;
        }
        catch (SystemFailure failure)
        {
            Gaps.Add(failure.Gap);
        }
    }
}
