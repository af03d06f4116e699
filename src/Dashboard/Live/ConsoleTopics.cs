namespace Quorate.Dashboard.Live;

/// <summary>The topics that a tab follows.</summary>
internal static class ConsoleTopics
{
    /// <summary>A page reads its own rows. One row is enough to show that the view is live, and how many it has.</summary>
    public const string Queues = Topics.SystemRows + SystemFacets.Queues + FirstRow;

    /// <inheritdoc cref="Queues"/>
    public const string Conflicts = Topics.SystemRows + SystemFacets.Conflicts + FirstRow;

    public static readonly IReadOnlyList<string> All = [.. Topics.All, Queues, Conflicts];

    private const string FirstRow = $"?system={SystemView.Own}&limit=1";
}
