namespace Quorate.Common.Problems;

/// <summary>
/// The type of object that a problem concerns. It determines the form of the subject, and the defaults of a rule.
/// </summary>
internal enum ObjectKind
{
    /// <summary>The cluster as a whole, or an object that has no row in the six lists.</summary>
    Other,

    /// <summary>The gateway process, which all its regions share.</summary>
    Process,

    /// <summary>The replicated log of a region.</summary>
    Log,
    Node,

    /// <summary>A member in Byzantine mode.</summary>
    Member,
    Queue,
    Lock,
    Region,

    /// <summary>A read replica.</summary>
    Replica,

    /// <summary>A link to another cluster.</summary>
    Link,

    /// <summary>An attached system, or an aspect of it.</summary>
    System,

    /// <summary>A conflict in an attached system.</summary>
    Conflict,

    /// <summary>A consumer group or a replica in an attached system.</summary>
    Reader,
    JobQueue,

    /// <summary>The series that a custom rule matches.</summary>
    Series,
}

/// <summary>The built-in rule of a problem kind. <see cref="ProblemKindInfo"/> describes the members.</summary>
internal sealed record RuleDeclaration(
    string Kind, ObjectKind About, string Severity, int AfterSeconds, string Expression, string Advice)
{
    public string? Type { get; init; }

    public string? Facet { get; init; }

    public string? Area { get; init; }

    public string? Page { get; init; }

    public string? Series { get; init; }

    /// <summary>The rule does not read the mirror, so it also runs during a replay.</summary>
    public bool IsObserved { get; init; }

    public bool LowerIsWorse { get; init; }

    public int CauseRank { get; init; }

    public int QueueRank { get; init; }

    public bool NeedsWrites { get; init; }

    public bool IsDiagnosis { get; init; }

    public string[] WorsensTo { get; init; } = [];
}
