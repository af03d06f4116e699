using Quorate.Core.StateMachine.Transactions;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Transactions;

/// <summary>A condition of a transaction as it was sent, for the feature that it is about.</summary>
/// <param name="At">Where it stands in the body: <c>compare[3]</c>.</param>
internal sealed record ConditionBody(string At, TransactionCompare Compare, Rights Rights)
{
    /// <exception cref="InvalidArgumentException">There is no such relation.</exception>
    public Relation Relation => Compare.Op switch
    {
        null or "=" => Relation.Equal,
        "!=" => Relation.NotEqual,
        "<" => Relation.Less,
        ">" => Relation.Greater,
        _ => throw Invalid("op", "must be =, !=, < or >."),
    };

    /// <summary>For conditions that can only be tested for equality.</summary>
    /// <exception cref="InvalidArgumentException">The condition asks for another relation.</exception>
    public Condition EqualOnly(Condition condition) => Relation == Relation.Equal ? condition : throw Invalid("op", "must be = or absent for this condition.");

    /// <summary>The only number that was given; null when there is none, or more than one.</summary>
    public static (T Field, long Operand)? OneNumber<T>(params (T Field, long? Operand)[] numbers) =>
        numbers.Where(number => number.Operand is not null).ToArray() is [var only] ? (only.Field, only.Operand!.Value) : null;

    /// <summary>The key of a document: who may use it is said by its collection.</summary>
    /// <exception cref="InvalidArgumentException">It is missing, or no name.</exception>
    public string DocumentKey() => Names.RequireReference($"{At}.key", Compare.Key);

    /// <exception cref="InvalidArgumentException">It is missing, or no name.</exception>
    public string Name(string member, string? name)
    {
        var checkedName = Names.RequireReference($"{At}.{member}", name);
        if (Parts.AreaOf(member) is { } area)
        {
            Rights.Require(area, AccessLevels.Read, checkedName);
        }

        return checkedName;
    }

    public InvalidArgumentException Invalid(string what) => new(At, $"'{At}' {what}");

    public InvalidArgumentException Invalid(string member, string what) => new($"{At}.{member}", $"'{At}.{member}' {what}");
}
