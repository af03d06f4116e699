using System.Buffers;
using System.Reflection;
using Microsoft.AspNetCore.Http.Metadata;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Transactions;

/// <summary>A <see cref="TransactionRequest"/> read straight from the request's pipe.</summary>
internal sealed record TransactionBody(IReadOnlyList<Condition> Compare, IReadOnlyList<Operation> Then, IReadOnlyList<Operation> Else)
    : IBindableFromHttpContext<TransactionBody>, IEndpointParameterMetadataProvider
{
    public Transaction Command => new(Compare, [.. Then.Select(operation => operation.Command)], [.. Else.Select(operation => operation.Command)]);

    /// <exception cref="BadHttpRequestException">The body is not JSON, or a condition or an operation is not valid; the field names it.</exception>
    public static async ValueTask<TransactionBody?> BindAsync(HttpContext context, ParameterInfo parameter) =>
        await JsonBody.ParseAsync(context, (in ReadOnlySequence<byte> body) => Parse(body, context, context.Rights()));

    /// <exception cref="InvalidArgumentException">A part is not valid.</exception>
    /// <exception cref="RefusedRequestException">The caller may not do a part.</exception>
    public static TransactionBody Parse(in ReadOnlySequence<byte> body, HttpContext context, Rights rights) =>
        Parse(body, context, rights, context.RequestServices.GetRequiredService<OperationTable>());

    public static void PopulateMetadata(ParameterInfo parameter, EndpointBuilder builder) =>
        builder.Metadata.Add(new AcceptsMetadata([Answer.Json], typeof(TransactionRequest)));

    private static TransactionBody Parse(in ReadOnlySequence<byte> body, HttpContext context, Rights rights, OperationTable table)
    {
        var reader = new Utf8JsonReader(body);
        JsonBody.ReadObjectStart(ref reader);

        var compare = new List<Condition>();
        List<Operation> then = [], otherwise = [];
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals("compare"u8))
            {
                ReadConditions(ref reader, compare, rights, table);
            }
            else if (reader.ValueTextEquals("then"u8))
            {
                then = ReadBranch(ref reader, body, "then", context, rights, table);
            }
            else if (reader.ValueTextEquals("else"u8))
            {
                otherwise = ReadBranch(ref reader, body, "else", context, rights, table);
            }
            else
            {
                reader.Skip();
            }
        }

        // Nothing may follow the object: one more read finds the end, or throws.
        reader.Read();
        return compare.Count + then.Count + otherwise.Count <= Transaction.MaxOperations ? new TransactionBody(compare, then, otherwise) : throw TooMany("then");
    }

    private static List<Operation> ReadBranch(
        ref Utf8JsonReader reader, in ReadOnlySequence<byte> body, string branch, HttpContext context, Rights rights,
        OperationTable table)
    {
        var claims = new TransactionClaims();
        return OperationBody.ReadAll(ref reader, body, branch, context, rights, Transaction.MaxOperations, () =>
            TooMany(branch), operation =>
        {
            if (operation.Has("ifRevision"))
            {
                throw operation.Invalid("ifRevision", "is allowed only in a batch. In a transaction, check revisions in 'compare'.");
            }

            if (operation.Op == OperationNames.Dequeue)
            {
                throw operation.Invalid("op", "dequeue is allowed only in a batch. A transaction can ack or nack messages that were dequeued earlier.");
            }

            var read = table.Read(operation);
            return claims.Add(read.Command) is { } twice
                ? throw new InvalidArgumentException(
                    read.Command is KvPut or KvPutInSession or KvDelete ? operation.Field("key") : operation.At,
                    $"'{operation.At}' changes {twice}, which an earlier operation also changes. A branch can change each object only once.")
                : read;
        });
    }

    private static void ReadConditions(ref Utf8JsonReader reader, List<Condition> conditions, Rights rights, OperationTable table)
    {
        reader.Read();
        if (reader.TokenType == JsonTokenType.Null)
        {
            return;
        }

        if (reader.TokenType != JsonTokenType.StartArray)
        {
            throw new InvalidArgumentException("compare", "'compare' must be an array.");
        }

        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            conditions.Add(conditions.Count < Transaction.MaxOperations ? ReadCondition(ref reader, $"compare[{conditions.Count}]", rights, table) : throw TooMany("compare"));
        }
    }

    private static Condition ReadCondition(ref Utf8JsonReader reader, string at, Rights rights, OperationTable table)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            throw new InvalidArgumentException(at, $"'{at}' must be an object.");
        }

        try
        {
            return table.Read(new ConditionBody(at, JsonSerializer.Deserialize<TransactionCompare>(ref reader, ContractJson.Options)!, rights));
        }
        catch (JsonException error) when (error.InnerException is not JsonException && error.Path is ['$', '.', .. var member])
        {
            throw new InvalidArgumentException($"{at}.{member}", $"The value of '{at}.{member}' is of the wrong type or out of range.");
        }
    }

    private static InvalidArgumentException TooMany(string field) =>
        new(field, $"A transaction can have at most {Transaction.MaxOperations} conditions and operations in total.");
}
