using System.Diagnostics;
using Quorate.Core.StateMachine.Queues;

namespace Quorate.Core.StateMachine.Transactions;

/// <summary>What must hold for the first branch of a transaction. A closed hierarchy; <see cref="TransactionFormat.Conditions"/> has the bytes of every case.</summary>
public abstract record Condition
{
    internal abstract bool Holds(ClusterState state);
}

public enum Relation : byte
{
    Equal = 1,
    NotEqual = 2,
    Less = 3,
    Greater = 4,
}

internal static class RelationExtensions
{
    public static bool Holds(this Relation relation, long value, long operand) => relation switch
    {
        Relation.Equal => value == operand,
        Relation.NotEqual => value != operand,
        Relation.Less => value < operand,
        Relation.Greater => value > operand,
        _ => throw new UnreachableException(relation.ToString()),
    };
}

public enum KvField : byte
{
    /// <summary>0 when the key does not exist; so are the others.</summary>
    Revision = 1,
    CreateRevision = 2,
    Version = 3,
}

/// <summary>A number of a key compares with <paramref name="Operand"/>.</summary>
public sealed record KvCondition(string Key, KvField Field, Relation Relation, long Operand) : Condition
{
    internal override bool Holds(ClusterState state)
    {
        var item = state.Kv.Get(Key);
        var number = Field switch
        {
            KvField.Revision => item?.Revision,
            KvField.CreateRevision => item?.CreateRevision,
            KvField.Version => item?.Version,
            _ => throw new UnreachableException(Field.ToString()),
        };
        return Relation.Holds(number ?? 0, Operand);
    }
}

/// <summary>A key has a value, or exists and has another.</summary>
/// <param name="Value">UTF-8 JSON. Compared by value, or token by token before log format 7.</param>
/// <param name="Equal">Whether it must be this value or must be another.</param>
public sealed record KvValueCondition(string Key, bool Equal, ReadOnlyMemory<byte> Value) : Condition
{
    internal override bool Holds(ClusterState state) => state.Kv.Get(Key) is { } item && Equal == (!state.Formats.Rules.ComparesJsonByValue
        ? JsonTokens.Equal(item.Value.Span, Value.Span)
        : JsonValues.Equal(item.Value.Span, Value.Span));
}

/// <summary>A lock is held with a fencing token.</summary>
/// <param name="Owner">By this owner; null: by any.</param>
public sealed record LockCondition(string Name, string? Owner, long Token) : Condition
{
    internal override bool Holds(ClusterState state) =>
        state.Locks.Get(Name) is { } found && (Owner is null ? found.IsHeldWith(Token) : found.HoldOf(Owner)?.Token == Token);
}

/// <summary>A lock is held, or is not.</summary>
/// <param name="Owner">By this owner; null: by anybody.</param>
public sealed record LockHeldCondition(string Name, string? Owner, bool Held) : Condition
{
    internal override bool Holds(ClusterState state) =>
        Held == (state.Locks.Get(Name) is { Holds.Count: > 0 } found && (Owner is null || found.HoldOf(Owner) is not null));
}

public enum QueueField : byte
{
    Ready = 1,
    Delayed = 2,
    InFlight = 3,
    Dead = 4,

    /// <summary>Ready and delayed: what the queue's limit counts.</summary>
    Length = 5,
}

/// <summary>A number of messages compares with <paramref name="Operand"/>. A queue that does not exist never compares.</summary>
public sealed record QueueCondition(string Name, QueueField Field, Relation Relation, long Operand) : Condition
{
    internal override bool Holds(ClusterState state) => state.Queues.Get(Name) is { } queue && Relation.Holds(NumberOf(queue), Operand);

    private long NumberOf(MessageQueue queue) => Field switch
    {
        QueueField.Ready => queue.Ready,
        QueueField.Delayed => queue.Delayed,
        QueueField.InFlight => queue.InFlight,
        QueueField.Dead => queue.Dead,
        QueueField.Length => queue.Length,
        _ => throw new UnreachableException(Field.ToString()),
    };
}

public sealed record QueueExistsCondition(string Name, bool Exists) : Condition
{
    internal override bool Holds(ClusterState state) => Exists == state.Queues.Get(Name) is not null;
}

/// <summary>Somebody leads an election, or nobody who fits does.</summary>
/// <param name="Leader">This candidate; null: anybody.</param>
/// <param name="Token">With the fencing token of this term; null: with any.</param>
public sealed record ElectionCondition(string Name, string? Leader, long? Token, bool Led) : Condition
{
    internal override bool Holds(ClusterState state) => Led == (state.Elections.Get(Name)?.Leader is { } leader
        && (Leader is null || Leader == leader.Candidate.Name)
        && (Token is null || Token == leader.Token));
}

/// <summary>A document has a revision, or exists and has another.</summary>
/// <param name="Rev">Empty: the document does not exist.</param>
/// <param name="Equal">Whether it must be this revision or must be another.</param>
public sealed record DocumentCondition(string Collection, string Key, string Rev, bool Equal) : Condition
{
    internal override bool Holds(ClusterState state)
    {
        var rev = state.Documents.Get(Collection)?.Get(Key)?.Rev;
        return Rev.Length == 0 ? Equal == rev is null : rev is not null && rev == Rev == Equal;
    }
}
