using System.Diagnostics;
using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Server.Primitives.Transactions;

/// <summary>What a feature can do in transactions and batches.</summary>
internal interface IOperations
{
    /// <summary>What its operations may fail with in a transaction, beyond what any write may.</summary>
    IReadOnlyList<ProblemKind> Problems => [];

    /// <returns>Null when the operation is another feature's.</returns>
    /// <exception cref="InvalidArgumentException">A member is not valid; the field names its place: <c>then[3].key</c>.</exception>
    Command? ToCommand(OperationBody operation);

    /// <summary>Whether a condition is about one of the feature's things.</summary>
    bool IsAbout(TransactionCompare compare) => false;

    /// <summary>Checks a condition that is.</summary>
    /// <exception cref="InvalidArgumentException">A member is not valid; the field names its place: <c>compare[3].key</c>.</exception>
    Condition ToCondition(ConditionBody condition) => throw new UnreachableException();

    /// <summary>What became of an operation.</summary>
    /// <param name="about">A <see cref="TransactionResult"/> or a <see cref="BatchResult"/>, to be filled in.</param>
    /// <returns>Null when it was refused, as only an operation of a batch can be.</returns>
    OperationResult? ViewOf(OperationResult about, CommandResult result, LeaseCalendar calendar);

    /// <summary>Writes the members of a result of a batch that has values as they are stored.</summary>
    /// <returns>False when <see cref="ViewOf"/> has what there is to say.</returns>
    bool TryWrite(Utf8JsonWriter writer, CommandResult result, LeaseCalendar calendar) => false;

    /// <summary>The error of a refused operation in a batch; null if it equals that of a single request.</summary>
    ProblemResult? ProblemInBatch(CommandResult result) => null;
}

/// <summary>An operation that was read, and the feature that can say what became of it.</summary>
/// <param name="Key">Of put, delete and get: which.</param>
internal sealed record Operation(string Op, string? Key, Command Command, IOperations Feature);

/// <summary>Finds the feature of an operation or a condition.</summary>
internal sealed class OperationTable(IEnumerable<IOperations> features, ClusterClient cluster)
{
    private readonly IOperations[] _features = [.. features];

    /// <exception cref="InvalidArgumentException">There is no such operation, or a member is not valid.</exception>
    public Operation Read(OperationBody body)
    {
        foreach (var feature in _features)
        {
            if (feature.ToCommand(body) is { } command)
            {
                body.RequireStoredNames(cluster);
                var key = body.Op is OperationNames.Put or OperationNames.Delete or OperationNames.Get ? body.Text("cache") ?? body.Text("key") : null;
                return new Operation(body.Op!, key, command, feature);
            }
        }

        throw body.Invalid("op", $"must be one of {string.Join(", ", OperationNames.All)}.");
    }

    /// <exception cref="InvalidArgumentException">The condition is not about one thing, or a member is not valid.</exception>
    public Condition Read(ConditionBody body) => _features.Where(feature => feature.IsAbout(body.Compare)).ToArray() is [var feature]
        ? feature.ToCondition(body)
        : throw body.Invalid("must refer to exactly one object, such as a key, a lock or a queue.");
}

internal static class OperationsExtensions
{
    public static IServiceCollection AddOperations<T>(this IServiceCollection services)
        where T : class, IOperations => services.AddSingleton<IOperations, T>();

    /// <summary>A put that was done.</summary>
    public static OperationResult Written(this OperationResult about, bool created) => about switch
    {
        BatchResult batch => batch with { Created = created },
        TransactionResult transaction => transaction with { Exists = !created },
        _ => about,
    };

    /// <summary>A delete that was done.</summary>
    public static OperationResult Deleted(this OperationResult about, bool existed) => about is TransactionResult transaction ? transaction with { Exists = existed } : about;

    public static OperationResult At(this OperationResult about, long revision) => about switch
    {
        BatchResult batch => batch with { Revision = revision },
        TransactionResult transaction => transaction with { Revision = revision },
        _ => about,
    };
}
