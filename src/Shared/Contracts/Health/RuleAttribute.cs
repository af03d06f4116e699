namespace Quorate.Contracts;

/// <summary>
/// The type of object that a problem concerns. It determines the form of the subject, and the defaults of a rule.
/// </summary>
internal enum ProblemObject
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

/// <summary>Declares a constant of <see cref="ProblemKinds"/>. <see cref="ProblemKindInfo"/> describes the members.</summary>
[AttributeUsage(AttributeTargets.Field)]
internal sealed class RuleAttribute(ProblemObject about, string severity, int afterSeconds, string expression, string advice)
    : Attribute
{
    public ProblemObject About => about;

    public string Severity => severity;

    public int AfterSeconds => afterSeconds;

    public string Expression => expression;

    public string Advice => advice;

    public string? Facet { get; set; }

    public string? Area { get; set; }

    public string? Page { get; set; }

    public string? Series { get; set; }

    public string? ReleasedAs { get; set; }

    /// <summary>The rule does not read the mirror, so it also runs during a replay.</summary>
    public bool IsObserved { get; set; }

    public bool DetailIsError { get; set; }

    public bool LowerIsWorse { get; set; }

    public int CauseRank { get; set; }

    public int QueueRank { get; set; }

    public bool NeedsWrites { get; set; }

    public bool IsDiagnosis { get; set; }

    public string[] WorsensTo { get; set; } = [];
}
