namespace Quorate.Gateway.Backends.Adapters;

/// <summary>A consequence that names parts of a topic or queue which the action does not change.</summary>
internal sealed record ObjectNote(string Name, string Sentence);

/// <param name="Apply">Carries out these changes.</param>
internal sealed record Plan(IReadOnlyList<SystemChange> Changes, Func<Task> Apply)
{
    public const int DefaultCount = 100;
    public const int MaxCount = ActionRequests.MaxCount;

    /// <summary>How much a replay with a filter reads to find its messages.</summary>
    public const int MaxSearchedBytes = 64 << 20;

    public static readonly ProblemKind Refused =
        new(ErrorCodes.ActionRefused, StatusCodes.Status409Conflict, "The action cannot be applied in the current state");

    /// <summary>What must be as it was in the preview; by default all changes.</summary>
    public object Seen { get; init; } = Changes;

    /// <summary>Sentences about effects that the changes do not show. They may differ between the preview and the action.</summary>
    public IReadOnlyList<string> Consequences { get; init; } = [];

    /// <summary>Further consequences. A caller sees those about the objects that it may read.</summary>
    public IReadOnlyList<ObjectNote> Notes { get; init; } = [];

    /// <summary>The parts of the target that the action leaves out.</summary>
    public IReadOnlyList<SystemGap> Skipped { get; init; } = [];

    /// <inheritdoc cref="SystemPreview.Remaining"/>
    public long Remaining { get; init; }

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

    /// <summary>Filled by <see cref="Apply"/>, if others must confirm the action.</summary>
    public PlanOutcome? Outcome { get; init; }

    /// <summary>States what a limit leaves for a later action, as a number and as a sentence.</summary>
    /// <param name="what">Follows "Remaining" in the sentence, such as <c>pending entries</c>.</param>
    public Plan Leaving(long remaining, string what, bool isAtMost = false)
    {
        if (remaining <= 0)
        {
            return this;
        }

        var amount = FormattableString.Invariant($"{(isAtMost ? "up to " : "")}{remaining:N0}");
        var sentence = $"The action stops at a limit. Remaining {what}: {amount}.";
        return this with { Remaining = remaining, Consequences = [.. Consequences, sentence] };
    }

    public static RefusedRequestException Refuse(string why) => new(new ProblemResult(Refused, why));

    public static RefusedRequestException NoMatch(int scanned, long remaining) =>
        Refuse($"No message matches 'filter'. Searched: {scanned}. Not searched: {Math.Max(remaining, 0)}.");

    /// <summary>A declared action that lacks its planner must not run as another action.</summary>
    public static RefusedRequestException Unplanned(string action) => Refuse($"This system cannot plan the action {action}.");
}

/// <summary>What is known only after an action has been applied.</summary>
internal sealed class PlanOutcome
{
    public List<string> Sentences { get; } = [];

    public IReadOnlyList<string> ConfirmedBy { get; set; } = [];
}
