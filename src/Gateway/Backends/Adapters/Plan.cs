namespace Quorate.Gateway.Adapters;

/// <param name="Apply">Carries out these changes.</param>
internal sealed record Plan(IReadOnlyList<SystemChange> Changes, Func<Task> Apply)
{
    public const int DefaultCount = 100;
    public const int MaxCount = ActionRequests.MaxCount;

    public static readonly ProblemKind Refused =
        new(ErrorCodes.ActionRefused, StatusCodes.Status409Conflict, "The action cannot be applied in the current state");

    /// <summary>What must be as it was in the preview; by default all changes.</summary>
    public object Seen { get; init; } = Changes;

    /// <summary>Sentences about effects that the changes do not show. They may differ between the preview and the action.</summary>
    public IReadOnlyList<string> Consequences { get; init; } = [];

    /// <summary>The parts of the target that the action leaves out.</summary>
    public IReadOnlyList<SystemGap> Skipped { get; init; } = [];

    /// <summary>The topics or queues that the plan changes and the request does not name. Each needs a grant.</summary>
    public IReadOnlyList<RelatedObject> Objects { get; init; } = [];

    /// <summary>Replaces <see cref="Apply"/> for an action that continues after its request.</summary>
    public Func<PlanCaller, Task>? ApplyAs { get; init; }

    /// <summary>Appended to the preview's id. It carries a bound of the preview to the gateway that executes the action.</summary>
    public string IdSuffix { get; init; } = "";

    /// <summary>The number of jobs that an action on jobs selects. While it is incomplete, the plan has no id.</summary>
    public JobPreviewCount? Count { get; init; }

    /// <summary>Returns the progress of an applied action on jobs. Its argument is called when an action that is still running ends.</summary>
    public Func<Action, JobOperation>? Follow { get; init; }

    public static RefusedRequestException Refuse(string why) => new(new ProblemResult(Refused, why));

    /// <summary>A declared action that lacks its planner must not run as another action.</summary>
    public static RefusedRequestException Unplanned(string action) => Refuse($"This system cannot plan the action {action}.");
}
