using System.Runtime.InteropServices;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Kv;

/// <summary>What transactions and batches do with keys.</summary>
internal sealed class KvOperations(ClusterClient cluster) : IOperations
{
    public Command? ToCommand(OperationBody operation) => operation.Op switch
    {
        OperationNames.Get => new KvRead(Key(operation)),
        OperationNames.Put or OperationNames.Delete when operation.Has("cache") || operation.Has("collection") => null,
        OperationNames.Put => PutKeyBody.ToCommand(
            Key(operation),
            ExpiryMembers.Resolve(operation, cluster),
            operation.Revision(),
            operation.RequireJson("value"),
            operation.Text("sessionId") is { } session ? SessionIds.ParseOrNone(session) : null),
        OperationNames.Delete => new KvDelete(Key(operation), operation.Revision()),
        _ => null,
    };

    public bool IsAbout(TransactionCompare compare) => compare is { Key: not null, Collection: null };

    public Condition ToCondition(ConditionBody condition)
    {
        var (compare, key, relation) = (condition.Compare, condition.Name("key", condition.Compare.Key), condition.Relation);
        (KvField Field, long? Operand)[] numbers =
            [(KvField.Revision, compare.Revision), (KvField.CreateRevision, compare.CreateRevision), (KvField.Version, compare.Version)];
        var others = numbers.Count(number => number.Operand is not null) + (compare.Exists is null ? 0 : 1);

        // Generated clients may send every member: beside another comparison null means that there is no value to compare.
        var hasValue = compare.Value.ValueKind is not JsonValueKind.Undefined && (compare.Value.ValueKind is not JsonValueKind.Null || others == 0);
        if (others + (hasValue ? 1 : 0) != 1)
        {
            throw condition.Invalid("must compare exactly one of revision, createRevision, version, exists and value.");
        }

        if (ConditionBody.OneNumber(numbers) is { } only)
        {
            return new KvCondition(key, only.Field, relation, only.Operand);
        }

        if (relation is not (Relation.Equal or Relation.NotEqual) || (compare.Exists is not null && compare.Op is not null))
        {
            throw condition.Invalid("op", hasValue ? "must be = or != for a value." : "cannot be combined with exists.");
        }

        return compare.Exists is { } exists
            ? new KvCondition(key, KvField.Revision, exists ? Relation.Greater : Relation.Equal, 0)
            : new KvValueCondition(key, relation == Relation.Equal, JsonBody.Checked(JsonMarshal.GetRawUtf8Value(compare.Value), $"{condition.At}.value"));
    }

    public OperationResult? ViewOf(OperationResult about, CommandResult result, LeaseCalendar calendar) => about is not TransactionResult transaction ? null : result switch
    {
        CommandResult.KvWritten written => transaction with { Exists = !written.Created, Revision = written.Revision },
        CommandResult.KvDeleted => transaction with { Exists = true },
        CommandResult.KvFound { Item: { } item } => transaction with
        {
            Exists = true,
            Revision = item.Revision,
            Value = JsonElement.Parse(item.Value.Span),
            ExpiresAt = Times.Of(item.ExpiresAt, calendar),
            SessionId = SessionIds.Text(item.Session),
        },
        _ => transaction with { Exists = false },
    };

    public bool TryWrite(Utf8JsonWriter writer, CommandResult result, LeaseCalendar calendar)
    {
        switch (result)
        {
            case CommandResult.KvWritten written:
                writer.WriteBoolean("ok"u8, true);
                writer.WriteNumber("revision"u8, written.Revision);
                writer.WriteBoolean("created"u8, written.Created);
                return true;
            case CommandResult.KvDeleted deleted:
                writer.WriteBoolean("ok"u8, true);
                writer.WriteNumber("revision"u8, deleted.Revision);
                return true;
            case CommandResult.KvFound { Item: { } item }:
                writer.WriteBoolean("ok"u8, true);
                WriteItem(writer, item, calendar);
                return true;
            case CommandResult.KvFound:
                WriteFailure(writer, KvProblems.KeyNotFound);
                return true;
            case CommandResult.KvMismatch mismatch:
                WriteFailure(writer, ApiProblems.RevisionMismatch);
                if (mismatch.Current is { } current)
                {
                    writer.WriteStartObject("current"u8);
                    WriteItem(writer, current, calendar);
                    writer.WriteEndObject();
                }

                return true;
            default:
                return false;
        }
    }

    private static string Key(OperationBody operation) =>
        operation.Text("rev") is null
            ? operation.Name("key")
            : throw operation.Invalid("rev", "applies only to a document and requires 'collection'. For a key, use its revision.");

    private static void WriteFailure(Utf8JsonWriter writer, ProblemKind problem)
    {
        writer.WriteBoolean("ok"u8, false);
        writer.WriteString("code"u8, problem.Code);
    }

    private static void WriteItem(Utf8JsonWriter writer, KvItem item, LeaseCalendar calendar)
    {
        writer.WriteNumber("revision"u8, item.Revision);
        writer.WritePropertyName("value"u8);
        writer.WriteRawValue(item.Value.Span, skipInputValidation: true);
        if (Times.Of(item.ExpiresAt, calendar) is { } expiresAt)
        {
            writer.WriteString("expiresAt"u8, expiresAt);
        }

        if (SessionIds.Text(item.Session) is { } session)
        {
            writer.WriteString("sessionId"u8, session);
        }
    }
}
