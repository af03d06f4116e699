namespace Quorate.Gateway.Adapters;

/// <summary>A system that the console shows, our own cluster included. Every request to it goes through its <see cref="Budget"/>.</summary>
/// <remarks>Each method throws <see cref="SystemFailure"/> when the system does not answer or refuses.</remarks>
internal interface IFrontedSystem : IDisposable
{
    /// <summary>Reads all facets, one call at a time. What fails in part is a gap; what is too much for one reading is read in turns, and the rest repeated as it was.</summary>
    Task ReadAsync(Reading reading);

    /// <summary>Looks into it, and changes nothing.</summary>
    Task<SystemEntries> InspectAsync(Inspection inspection) => throw inspection.NotHere();

    /// <summary>Finds out what an action would change.</summary>
    /// <param name="action">One of <see cref="SystemActions"/> that the system's kind has.</param>
    Task<Plan> PlanAsync(string action, string target, SystemActionRequest request, ReplayCheckpoints checkpoints) => throw new NotSupportedException();
}

internal sealed class Reading(DateTimeOffset at)
{
    public DateTimeOffset At => at;

    public List<SystemRow> Rows { get; } = [];

    public HashSet<SystemGap> Gaps { get; } = [];

    /// <summary>Marks a row that could not be read again. It keeps its last known values.</summary>
    public static TRow AsUnknown<TRow>(TRow row)
        where TRow : SystemRow => row.State == SystemStates.Unknown ? row : (TRow)((SystemRow)row with { State = SystemStates.Unknown, LastState = row.State });

    /// <param name="request">The request, or the name of the only facet that is incomplete.</param>
    public void GapIf(bool isIncomplete, string request, string why) => Gaps.UnionWith(isIncomplete ? [new(request, why)] : []);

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

/// <param name="Apply">Carries out these changes.</param>
internal sealed record Plan(IReadOnlyList<SystemChange> Changes, Func<Task> Apply)
{
    public const int DefaultCount = 100;
    public const int MaxCount = 1000;

    public static readonly ProblemKind Refused =
        new(ErrorCodes.ActionRefused, StatusCodes.Status409Conflict, "The action cannot be applied in the current state");

    /// <summary>What must be as it was in the preview; by default all changes.</summary>
    public object Seen { get; init; } = Changes;

    public static RefusedRequestException Refuse(string why) => new(new ProblemResult(Refused, why));
}

internal sealed class SystemFailure(SystemGap gap) : Exception($"{gap.Request}: {gap.Why}")
{
    public SystemGap Gap => gap;
}
