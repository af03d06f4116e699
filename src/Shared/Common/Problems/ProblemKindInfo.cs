namespace Quorate.Common.Problems;

/// <summary>
/// The properties of a problem kind: its declaration in <see cref="BuiltInRules"/>, and the defaults of its object.
/// </summary>
internal sealed class ProblemKindInfo(RuleDeclaration rule)
{
    /// <summary>Most severe first.</summary>
    public static readonly IReadOnlyList<ProblemKindInfo> All = [.. BuiltInRules.All.Select(rule => new ProblemKindInfo(rule))];

    private static readonly Dictionary<string, ProblemKindInfo> ByName = All.ToDictionary(kind => kind.Name);

    /// <summary>Applies to a kind that a later version has added.</summary>
    private static readonly RuleDeclaration Undeclared = new("", ObjectKind.Other, "", 0, "", "") { Page = "/" };

    private readonly Defaults _defaults = DefaultsOf(rule.About);

    public string Name => rule.Kind;

    public ObjectKind About => rule.About;

    public string Severity => rule.Severity;

    /// <summary>How long the problem must last before its alert fires.</summary>
    public TimeSpan After => TimeSpan.FromSeconds(rule.AfterSeconds);

    /// <summary>What the rule looks for. If it ends in a comparison, only the findings that meet it count.</summary>
    public string Expression => rule.Expression;

    public string Advice => rule.Advice;

    /// <summary>One of <see cref="SystemFacets"/>; null if the kind concerns none of the lists.</summary>
    public string? Facet => rule.Facet ?? _defaults.Facet;

    /// <summary>One of <see cref="AccessAreas"/>: the area in which a caller must be able to read the subject.</summary>
    public string Area => rule.Area ?? _defaults.Area;

    /// <summary>The path of the console page that counts the problem.</summary>
    public string Page => rule.Page ?? _defaults.Page;

    /// <summary>
    /// The metric that shows the problem's history, with the labels that select the target; null if there is none.
    /// </summary>
    public string? Series => rule.Series ?? _defaults.Series;

    /// <summary>One of <see cref="ProblemObjectTypes"/>, for a problem that has a subject.</summary>
    public string Type => rule.Type ?? TypeOf(About);

    /// <summary>Whether every region of a process detects the same problem. It then counts once.</summary>
    public bool IsOfProcess => About is ObjectKind.Process or ObjectKind.Region;

    public bool IsAttached => _defaults.Area == AccessAreas.Systems;

    /// <summary>
    /// Whether the rule is unknown during a replay. A custom rule sees only the metrics that the replay does not withhold.
    /// </summary>
    public bool NeedsMirror => !rule.IsObserved && !IsAttached && About != ObjectKind.Series;

    /// <summary>Whether the peak of the problem is its lowest value.</summary>
    public bool LowerIsWorse => rule.LowerIsWorse;

    /// <summary>Above 0 for a kind that can explain other problems. A lower rank can explain a higher one.</summary>
    public int CauseRank => rule.CauseRank;

    /// <summary>
    /// Above 0 for the problems that one queue can have together. The lowest rank leads among equal severities.
    /// </summary>
    public int QueueRank => rule.QueueRank;

    /// <summary>Whether the problem follows from a lost quorum if it began with it.</summary>
    public bool NeedsWrites => rule.NeedsWrites;

    /// <summary>Whether the problem's message names its cause, and not only a symptom.</summary>
    public bool IsDiagnosis => rule.IsDiagnosis;

    /// <summary>
    /// The kinds that replace the problem when its object gets worse. The alert continues while one of them holds.
    /// </summary>
    public IReadOnlyList<string> WorsensTo => rule.WorsensTo;

    public static ProblemKindInfo Of(string kind) => ByName.GetValueOrDefault(kind) ?? new(Undeclared with { Kind = kind });

    private static string TypeOf(ObjectKind about) => about switch
    {
        ObjectKind.Node => ProblemObjectTypes.Node,
        ObjectKind.Member => ProblemObjectTypes.Member,
        ObjectKind.Queue => ProblemObjectTypes.Queue,
        ObjectKind.Lock => ProblemObjectTypes.Lock,
        ObjectKind.Region => ProblemObjectTypes.Region,
        ObjectKind.Replica => ProblemObjectTypes.ReadReplica,
        ObjectKind.Link => ProblemObjectTypes.Link,
        ObjectKind.System => ProblemObjectTypes.System,
        ObjectKind.Conflict => ProblemObjectTypes.Conflict,
        ObjectKind.Reader => ProblemObjectTypes.Reader,
        ObjectKind.JobQueue => ProblemObjectTypes.JobQueue,
        ObjectKind.Series => ProblemObjectTypes.Series,
        _ => ProblemObjectTypes.Cluster,
    };

    private static Defaults DefaultsOf(ObjectKind about) => about switch
    {
        ObjectKind.Log => new("/topology", SystemFacets.Leaders),
        ObjectKind.Node => new("/topology", SystemFacets.Members),
        ObjectKind.Member => new("/consensus", SystemFacets.Members),
        ObjectKind.Queue => new("/queues", SystemFacets.Queues, AccessAreas.Queues, "quorate_queue_messages{queue}"),
        ObjectKind.Lock => new("/locks", SystemFacets.Locks, AccessAreas.Locks),
        ObjectKind.Region => new("/replication", SystemFacets.Lag),
        ObjectKind.Replica => new("/replication", SystemFacets.Lag, Series: "quorate_follower_lag_seconds{follower}"),
        ObjectKind.Link => new("/links", Area: AccessAreas.Links),
        ObjectKind.System => new("/systems", Area: AccessAreas.Systems),
        ObjectKind.Conflict => new("/conflicts", SystemFacets.Conflicts, AccessAreas.Systems),
        ObjectKind.Reader =>
            new("/replication", SystemFacets.Lag, AccessAreas.Systems, "quorate_system_lag{system,reader,source}"),
        ObjectKind.JobQueue =>
            new("/queues", SystemFacets.Queues, AccessAreas.Systems, "quorate_system_jobs{system,source,state=ready}"),
        ObjectKind.Series => new("/alerts", Area: AccessAreas.Queues),
        _ => new("/alerts"),
    };

    private sealed record Defaults(string Page, string? Facet = null, string Area = AccessAreas.Cluster, string? Series = null);
}
