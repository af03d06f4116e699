namespace Quorate.Gateway.Backends.Adapters;

/// <summary>What the alert rules and their overrides specify for the objects of one system.</summary>
internal sealed record ObjectSettings
{
    /// <summary>The default delay of <c>reader_stuck</c>.</summary>
    public static readonly TimeSpan DefaultPatience = ProblemKindInfo.Of(ProblemKinds.ReaderStuck).After;

    public static readonly ObjectSettings Default = new();

    /// <summary>How long a partition with unread records may stand still, by its reader's name and source.</summary>
    public Func<string, string, TimeSpan> PatienceOf { get; init; } = (_, _) => DefaultPatience;

    /// <summary>The expected errors of a job queue, by the name of its row.</summary>
    public Func<string, IReadOnlyList<string>> ExpectedErrorsOf { get; init; } = _ => [];
}
