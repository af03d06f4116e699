using Quorate.Core.StateMachine.Documents.Versions;

namespace Quorate.Core.StateMachine.Documents.Changes;

/// <summary>A place in the order of a region's changes.</summary>
/// <param name="Sequence">A sequence number of the change log.</param>
/// <param name="Number">Orders the changes of conflicts that follow that sequence number. It is 0 for a document's change.</param>
public readonly record struct ChangePosition(long Sequence, long Number) : IComparable<ChangePosition>
{
    public int CompareTo(ChangePosition other) =>
        Sequence != other.Sequence ? Sequence.CompareTo(other.Sequence) : Number.CompareTo(other.Number);

    public bool IsAfter(ChangePosition other) => CompareTo(other) > 0;
}

/// <summary>The last change of something that is not a readable document: a deleted document, or a conflict.</summary>
/// <param name="Rev">The revision of the deletion; null for a conflict.</param>
/// <param name="Conflict">The id of the conflict; null for a deletion.</param>
/// <param name="IsCurrent">Whether it is a conflict that is still unresolved. Its mark does not expire.</param>
public sealed record ChangeMark(
    string Collection, string Key, ChangePosition Position, HlcTimestamp At, string? Rev, string? Conflict, bool IsCurrent);

/// <summary>One item of a collection's changes. Exactly one of the document and the mark is set.</summary>
public readonly record struct CollectionChange(ChangePosition Position, Document? Document, ChangeMark? Mark);
