namespace Quorate.Gateway.Adapters;

internal sealed class Reading(DateTimeOffset at)
{
    public DateTimeOffset At => at;

    /// <summary>Null if the system is only tested, and not attached.</summary>
    public ReplayCheckpoints? Checkpoints { get; init; }

    /// <summary>By the address of each server.</summary>
    public SharedObservations<ServerPast> Servers { get; init; } = new();

    public List<SystemRow> Rows { get; } = [];

    /// <summary>The lists and streams behind the rows of job queues. They are not listed, but each has a depth series under its key.</summary>
    public List<SystemQueue> RawRows { get; } = [];

    public HashSet<SystemGap> Gaps { get; } = [];

    /// <summary>The gaps of data that a monitor has read before, and whose absence no row shows.</summary>
    public List<SystemGap> Losses { get; } = [];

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

    /// <inheritdoc cref="Losses"/>
    public void AddLoss(SystemGap gap)
    {
        Gaps.Add(gap);
        Losses.Add(gap);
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
