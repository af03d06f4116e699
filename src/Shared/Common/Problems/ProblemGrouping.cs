using Quorate.Common.Nodes;
using static System.FormattableString;

namespace Quorate.Common.Problems;

/// <summary>Problems that an operator handles together: one cause with its consequences, or many objects with the same problem.</summary>
/// <param name="Key">Identifies the group while its members change.</param>
/// <param name="Members">The problems of the group's own kind, worst first. Never empty.</param>
/// <param name="Consequences">The problems that a member explains, and the further problems of a member's queue or full server.</param>
internal sealed record ProblemGroup(string Key, IReadOnlyList<HealthProblem> Members, IReadOnlyList<HealthProblem> Consequences)
{
    private const int NamedNodes = 5;

    /// <summary>The root cause, or the worst of several problems of one kind.</summary>
    public HealthProblem Cause => Members[0];

    public IEnumerable<HealthProblem> All => Members.Concat(Consequences);

    public string Severity => All.MinBy(problem => ProblemGrouping.Order(problem.Severity))!.Severity;

    public DateTimeOffset Since => Members.Min(problem => problem.Since);

    /// <summary>
    /// Replaces <see cref="Nodes"/> in an incident, which also has the problems of nodes that have recovered.
    /// </summary>
    public IReadOnlyList<string>? KnownNodes { get; init; }

    /// <summary>The problems of <see cref="KnownNodes"/>, which can belong to an older incident.</summary>
    public IReadOnlyList<HealthProblem> NodeProblems { get; init; } = [];

    /// <summary>The fault of each of <see cref="Nodes"/> that is not down; null if all are down.</summary>
    public IReadOnlyDictionary<string, string>? NodeFaults
    {
        get
        {
            var running = Nodes.Where(node => FaultOf(node) != NodeConditions.Down).ToDictionary(node => node, FaultOf);
            return running.Count == 0 ? null : running;
        }
    }

    /// <summary>The most of its nodes, or else of its members, that failed together; null if all did.</summary>
    public int? MostAtOnce { get; init; }

    /// <summary>The failed nodes behind a lost or endangered quorum.</summary>
    public IReadOnlyList<string> Nodes => KnownNodes ??
    [
        .. Consequences.Where(ProblemGrouping.IsFailedNode).Select(each => each.Subject).OfType<string>()
            .Distinct().Order(StringComparer.Ordinal),
    ];

    public string Message => Summary(Tense.Present);

    /// <summary>Summarizes the group in English.</summary>
    /// <param name="isLocated">Whether the sentence begins with the region of the cause.</param>
    public string Summary(Tense t, bool isLocated = true)
    {
        var place = isLocated && Cause.Region is { } id ? $"{id}: " : "";
        var cause = place + (t.IsPast ? ProblemSentences.Of(Cause, t) : Cause.Message);
        var cluster = Cause.Region is { } region ? $"Region {region}" : "The cluster";
        return (Cause.Kind, Members.Count, Nodes.Count) switch
        {
            (ProblemKinds.NoQuorum, _, _) when Cause.IsCutOff => cause,
            (ProblemKinds.NoQuorum, _, > 0) => $"{cluster} {t.Has} lost its quorum: {NodesDown(t)}{InTurn}.",
            (_, _, > 0) => $"{cause} Cause: {NodesDown(t)}{InTurn}.",
            (_, 1, _) => cause,
            (ProblemKinds.QueueUnattended or ProblemKinds.QueueAbandoned, var count, _) =>
                Invariant($"{count:N0} queues {t.Have} messages but no consumer{InTurn}. ")
                + Invariant($"Largest: '{Cause.Subject}', {Cause.Value:N0}."),
            (var kind, 2, _) => $"{cause} 1 more object {t.Has} the same problem{InTurn} ({kind}).",
            var (kind, count, _) => Invariant($"{cause} {count - 1:N0} more objects {t.Have} the same problem{InTurn} ({kind})."),
        };
    }

    /// <summary>Limits a group of related problems to some of them.</summary>
    /// <returns>Null if none remains.</returns>
    public ProblemGroup? Only(Func<HealthProblem, bool> includes)
    {
        var rest = All.Where(includes).ToList();
        return rest.Count == 0 ? null : ProblemGrouping.LedByFirst(rest);
    }

    private string InTurn => MostAtOnce switch
    {
        null => "",
        1 => " in turn",
        var most => Invariant($" in turn, up to {most} at a time"),
    };

    private static string SubjectOf(List<string> nodes) => nodes switch
    {
        [var only] => only,
        { Count: <= NamedNodes } => $"{string.Join(", ", nodes.SkipLast(1))} and {nodes[^1]}",
        _ => $"{string.Join(", ", nodes.Take(NamedNodes))} and {nodes.Count - NamedNodes} more nodes",
    };

    private string NodesDown(Tense t) => string.Join(
        ", and ",
        Nodes.GroupBy(FaultOf).Select(same => $"{SubjectOf([.. same])} {t.Be(same.Count())} {NodeWords.Of(same.Key)}"));

    private string FaultOf(string node)
    {
        var problems = Consequences.Concat(NodeProblems).Where(ProblemGrouping.IsFailedNode);
        return problems.Where(problem => problem.Subject == node).MaxBy(problem => problem.Since) switch
        {
            { Kind: ProblemKinds.MemberMissingVotes } => NodeWords.NotVoting,
            { Cause: { } condition } => condition,
            _ => NodeConditions.Down,
        };
    }
}

/// <summary>
/// Groups problems, cause first. The overview, the incidents, the notifications and the console use this class.
/// </summary>
internal static class ProblemGrouping
{
    /// <summary>Failures that begin within this time of each other are one event, as when a rack loses power.</summary>
    public static readonly TimeSpan Together = TimeSpan.FromSeconds(30);

    /// <summary>A gateway detects a lost quorum only after an election has failed.</summary>
    private static readonly TimeSpan DetectionDelay = TimeSpan.FromSeconds(5);

    /// <summary>Puts every problem into exactly one group. The most severe group comes first, and root causes precede other groups of their severity.</summary>
    /// <param name="problems">Problems of several regions must have <c>Region</c> set. The groups contain the same instances.</param>
    public static IReadOnlyList<ProblemGroup> Group(IEnumerable<HealthProblem> problems) => Combine(Relate(problems));

    /// <summary>Returns one group for each root cause with its effects, and one for each other object.</summary>
    public static List<ProblemGroup> Relate(IEnumerable<HealthProblem> problems)
    {
        var all = problems.ToList();
        var roots = new List<HealthProblem>();
        foreach (var candidate in all.Where(IsRoot).OrderBy(problem => problem.Info.CauseRank))
        {
            if (RootOf(candidate) is null)
            {
                roots.Add(candidate);
            }
        }

        var leads = LeadsOfObjects(all.Where(problem => RootOf(problem) is null));
        var related = all.GroupBy<HealthProblem, HealthProblem>(LeadOf, ReferenceEqualityComparer.Instance);
        return [.. related.Select(GroupOf)];

        HealthProblem? RootOf(HealthProblem problem) => roots.Find(root => Explains(root, problem));

        HealthProblem LeadOf(HealthProblem problem)
        {
            if (IsConflictCount(problem))
            {
                return RootOf(problem) ?? FirstConflict(problem.Region, all);
            }

            return RootOf(problem) ?? (ObjectOf(problem) is { } id ? leads[id] : problem);
        }
    }

    /// <summary>Combines the groups that have the same key, so that many objects are one row or one notification.</summary>
    public static IReadOnlyList<ProblemGroup> Combine(IEnumerable<ProblemGroup> related) =>
    [
        .. related.OrderByDescending(part => part.Cause.Value).ThenBy(part => part.Cause.Since)
            .ThenBy(part => part.Cause.Subject, StringComparer.Ordinal)
            .GroupBy(part => part.Key)
            .Select(parts => new ProblemGroup(
                parts.Key, [.. parts.SelectMany(part => part.Members)], [.. parts.SelectMany(part => part.Consequences)]))
            .OrderBy(group => Order(group.Severity))
            .ThenBy(group => RankOf(group.Cause))
            .ThenByDescending(group => group.Since)
            .ThenBy(group => group.Key, StringComparer.Ordinal),
    ];

    /// <summary>Orders the problems of one incident. A root cause leads, and otherwise the problem that began first.</summary>
    public static ProblemGroup OfIncident(IEnumerable<HealthProblem> problems) =>
        LedByFirst([.. problems.OrderBy(RankOf).ThenBy(IsConflictCount).ThenBy(each => each.Since).ThenBy(Precedence)]);

    public static ProblemGroup LedByFirst(List<HealthProblem> problems)
    {
        var key = KeyOf(problems[0]);
        var isMember = problems.ToLookup(problem => KeyOf(problem) == key);
        return new(key, [.. isMember[true]], [.. isMember[false]]);
    }

    /// <summary>0 for the most severe.</summary>
    public static int Order(string severity) => severity switch { ProblemSeverities.Critical => 0, ProblemSeverities.Warning => 1, _ => 2 };

    /// <summary>The key of the problem's group, unless another problem explains it.</summary>
    public static string KeyOf(HealthProblem problem) => problem.Kind switch
    {
        ProblemKinds.NoQuorum or ProblemKinds.NoSpareVoter => $"{problem.Kind}/{problem.Region}",
        ProblemKinds.SystemAway or ProblemKinds.RegionAway => $"{problem.Kind}/{problem.Subject}",
        ProblemKinds.Custom => $"{problem.Kind}/{problem.Severity}/{problem.Target.Rule}",
        _ => $"{problem.Kind}/{problem.Severity}",
    };

    /// <summary>Whether the problem can explain the problems of other objects.</summary>
    public static bool IsRoot(HealthProblem problem) => problem.Info.CauseRank > 0;

    public static bool IsFailedNode(HealthProblem problem) =>
        problem.Kind is ProblemKinds.NodeAway or ProblemKinds.MemberMissingVotes;

    /// <summary>Whether the problem is a failed voter, or the risk that results from it.</summary>
    public static bool EndangersQuorum(HealthProblem problem) =>
        problem.Kind is ProblemKinds.NodeAway or ProblemKinds.MemberMissingVotes or ProblemKinds.NoSpareVoter;

    /// <summary>Whether a problem began late enough to be part of the same failure as a root cause.</summary>
    public static bool BeganWith(HealthProblem root, HealthProblem other) => (root.Since - other.Since) <= root.Kind switch
    {
        ProblemKinds.NoQuorum or ProblemKinds.NoSpareVoter when EndangersQuorum(other) => Together,
        ProblemKinds.NoQuorum => DetectionDelay,
        _ => TimeSpan.Zero,
    };

    private static Dictionary<ObjectKey, HealthProblem> LeadsOfObjects(IEnumerable<HealthProblem> problems)
    {
        var leads = new Dictionary<ObjectKey, HealthProblem>();
        foreach (var problem in problems)
        {
            if (ObjectOf(problem) is not { } key)
            {
                continue;
            }

            if (!leads.TryGetValue(key, out var lead) || Precedence(problem).CompareTo(Precedence(lead)) < 0)
            {
                leads[key] = problem;
            }
        }

        return leads;
    }

    private static ProblemGroup GroupOf(IGrouping<HealthProblem, HealthProblem> related)
    {
        // Each round relates thousands of problems, and nearly all of them are alone.
        if (related.Count() == 1)
        {
            var only = related.First();
            return new(KeyOf(only), [only], []);
        }

        return LedByFirst([.. related.OrderBy(problem => !ReferenceEquals(problem, related.Key))]);
    }

    private static int RankOf(HealthProblem problem) => IsRoot(problem) ? problem.Info.CauseRank : int.MaxValue;

    private static bool IsConflictCount(HealthProblem problem) => problem.Kind == ProblemKinds.ConflictsOpen;

    /// <summary>
    /// The count of open conflicts includes those that block a collection, so it is no separate problem. Neither is a second
    /// count, which begins when another region has the most conflicts.
    /// </summary>
    private static HealthProblem FirstConflict(string? region, List<HealthProblem> all) =>
        all.Where(problem => problem.Region == region)
            .Where(problem => problem.Kind == ProblemKinds.DocumentsBlocked || IsConflictCount(problem))
            .MinBy(problem => (IsConflictCount(problem), problem.Since))!;

    /// <summary>Decides which problem of one object leads.</summary>
    private static (int, bool, int, double?) Precedence(HealthProblem problem) =>
        (Order(problem.Severity), problem.Kind == ProblemKinds.Custom, problem.Info.QueueRank, -problem.Value);

    /// <summary>Identifies a queue, a lock, a reader, or a system that is out of space and therefore has two problems.</summary>
    private static ObjectKey? ObjectOf(HealthProblem problem) => problem switch
    {
        // A placeholder for other objects has no value.
        { Value: null } => null,
        { Kind: ProblemKinds.SystemDegraded, Cause: SystemCauses.OutOfMemory or SystemCauses.NoSpace } =>
            new(problem.Region, problem.Cause, problem.Object.System),
        { Facet: SystemFacets.Queues or SystemFacets.Locks or SystemFacets.Lag, Object.Row: { } row } =>
            new(problem.Region, problem.Facet, row),
        _ => null,
    };

    /// <summary>A failed node is a cause of the quorum's problem, so it can be older. An effect cannot.</summary>
    private static bool Explains(HealthProblem root, HealthProblem other) =>
        root.Kind != other.Kind && DependsOn(other, root) && (EndangersQuorum(other) || BeganWith(root, other));

    private static bool DependsOn(HealthProblem other, HealthProblem root) => (root.Kind, other.Kind) switch
    {
        (ProblemKinds.NoQuorum, ProblemKinds.RegionAway or ProblemKinds.RegionBehind) =>
            root.Region is { } region
                && (other.Subject == region || (other.Kind == ProblemKinds.RegionBehind && other.Evidence.Replication?.From == region)),
        (ProblemKinds.RegionAway, ProblemKinds.RegionBehind) =>
            other.Subject == root.Subject || other.Evidence.Replication?.From == root.Subject,
        _ when other.Region != root.Region => false,
        (ProblemKinds.NoQuorum, ProblemKinds.Custom) => other.Target.Facet == SystemFacets.Leaders,
        (ProblemKinds.NoQuorum, _) => EndangersQuorum(other) || other.Info.NeedsWrites,
        (ProblemKinds.NoSpareVoter, _) => EndangersQuorum(other),
        (ProblemKinds.SystemAway, _) => other.Target.IsAttached && other.Target.System == root.Subject,
        _ => false,
    };

    private sealed record ObjectKey(string? Region, string Category, string Name);
}
