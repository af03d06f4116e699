using System.Buffers;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.Transactions;

/// <summary>
/// An operation of a transaction or a batch as it stands in the request's pipe. Its members are found here and read by the feature that it belongs to,
/// so that values stay the bytes that the client sent. To be used only while the body is parsed.
/// </summary>
/// <param name="at">Where it stands in the body: <c>then[3]</c>.</param>
/// <param name="region">Where the request changes documents.</param>
/// <param name="rights">Whatever it names, the caller must be allowed to.</param>
internal sealed class OperationBody(string at, string region, Rights rights)
{
    private readonly List<(string Name, ReadOnlySequence<byte> Value)> _members = new(4);
    private List<(string Member, string Kind, string Name)>? _reserved;

    /// <summary>Reads the value that the reader stands before.</summary>
    public delegate T ValueReader<out T>(ref Utf8JsonReader reader, in ReadOnlySequence<byte> body, string field);

    public string At => at;

    public string Region => region;

    public string? Op { get; private set; }

    /// <summary>Reads the array of operations that follows a property name.</summary>
    /// <param name="max">Operations that there may be; one more is an error.</param>
    public static List<Operation> ReadAll(
        ref Utf8JsonReader reader, in ReadOnlySequence<byte> body, string field, string region, Rights rights, int max, Func<InvalidArgumentException> tooMany, Func<OperationBody, Operation> read)
    {
        var operations = new List<Operation>();
        reader.Read();
        if (reader.TokenType == JsonTokenType.Null)
        {
            return operations;
        }

        if (reader.TokenType != JsonTokenType.StartArray)
        {
            throw new InvalidArgumentException(field, $"'{field}' must be an array.");
        }

        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            if (operations.Count >= max)
            {
                throw tooMany();
            }

            var operation = new OperationBody($"{field}[{operations.Count}]", region, rights);
            operation.Find(ref reader, body);
            operations.Add(read(operation));
        }

        return operations;
    }

    /// <summary>The place of a member, for messages.</summary>
    public string Field(string member) => $"{at}.{member}";

    /// <summary>Whether there is such a member that is not null.</summary>
    public bool Has(string member) => Find(member) is { } value && !IsNull(value);

    /// <summary>A member that is a text; null when there is none.</summary>
    public string? Text(string member)
    {
        if (Find(member) is not { } value)
        {
            return null;
        }

        var reader = new Utf8JsonReader(value);
        return JsonBody.ReadText(ref reader, Field(member));
    }

    /// <summary>A member that is a whole number; null when there is none.</summary>
    public long? Integer(string member)
    {
        if (Find(member) is not { } value)
        {
            return null;
        }

        var reader = new Utf8JsonReader(value);
        return JsonBody.ReadInteger(ref reader, Field(member));
    }

    /// <summary>A member of a shape of its own; null when there is none, or it is null.</summary>
    public T? Read<T>(string member, ValueReader<T> read)
        where T : class
    {
        if (Find(member) is not { } value || IsNull(value))
        {
            return null;
        }

        var reader = new Utf8JsonReader(value);
        return read(ref reader, value, Field(member));
    }

    /// <summary>A member that is any JSON value, as the client sent it; null when there is none.</summary>
    public byte[]? Json(string member)
    {
        if (Find(member) is not { } value)
        {
            return null;
        }

        var reader = new Utf8JsonReader(value);
        return JsonBody.ReadValue(ref reader, value, Field(member));
    }

    /// <exception cref="InvalidArgumentException">There is none.</exception>
    public byte[] RequireJson(string member) => Json(member) ?? throw Invalid(member, "is required; it may be null.");

    /// <summary>The key of a document: who may use it is said by its collection.</summary>
    /// <exception cref="InvalidArgumentException">There is none, or it is no name.</exception>
    public string DocumentKey() => RequireName("key", kind: "docs");

    /// <summary>A member that names a thing which the caller may use.</summary>
    /// <exception cref="InvalidArgumentException">There is none, or it is no name.</exception>
    /// <exception cref="RefusedRequestException">He may not.</exception>
    public string Name(string member)
    {
        var name = RequireName(member, kind: member);
        if (Parts.AreaOf(member) is { } area)
        {
            rights.Require(area, Op == OperationNames.Get ? AccessLevels.Read : AccessLevels.Write, name);
        }

        return name;
    }

    /// <summary>Rejects a reserved name that the operation would create. Call it after the operation was read.</summary>
    /// <exception cref="InvalidArgumentException">Such a name is not stored.</exception>
    public void RequireStoredNames(ClusterClient cluster)
    {
        if (_reserved is null || Op is OperationNames.Get or OperationNames.Delete or OperationNames.Renew or OperationNames.Release
            or OperationNames.Proclaim or OperationNames.Resign)
        {
            return;
        }

        var collection = Text("collection");
        foreach (var (member, kind, name) in _reserved)
        {
            if (!cluster.Peek(state => StoredNames.Contains(state, kind, name, collection)))
            {
                Names.Require(Field(member), name);
            }
        }
    }

    private string RequireName(string member, string kind)
    {
        var name = Names.RequireReference(Field(member), Text(member));
        if (Names.IsReserved(name))
        {
            (_reserved ??= []).Add((member, kind, name));
        }

        return name;
    }

    /// <summary>A member that is a duration in milliseconds; null when there is none.</summary>
    /// <exception cref="InvalidArgumentException">It is out of range.</exception>
    public long? Duration(string member, long min, long max) => Durations.Require(Field(member), Integer(member), min, max);

    /// <summary>The revision that is expected; null when none is.</summary>
    /// <exception cref="InvalidArgumentException">It is negative.</exception>
    public long? Revision() => Integer("ifRevision") is var revision && revision < 0 ? throw Invalid("ifRevision", "must not be negative.") : revision;

    /// <exception cref="InvalidArgumentException">There is no fencing token, or it cannot be one.</exception>
    public long Token() => Integer("fencingToken") switch
    {
        null => throw Invalid("fencingToken", "is required."),
        <= 0 => throw Invalid("fencingToken", "must be positive."),
        { } token => token,
    };

    public InvalidArgumentException Invalid(string member, string what) => new(Field(member), $"'{Field(member)}' {what}");

    // No other value begins with this letter.
    private static bool IsNull(in ReadOnlySequence<byte> value) => value.FirstSpan[0] == (byte)'n';

    private ReadOnlySequence<byte>? Find(string member)
    {
        // As in any JSON object, the last one counts.
        for (var i = _members.Count - 1; i >= 0; i--)
        {
            if (_members[i].Name == member)
            {
                return _members[i].Value;
            }
        }

        return null;
    }

    private void Find(ref Utf8JsonReader reader, in ReadOnlySequence<byte> body)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            throw new InvalidArgumentException(at, $"'{at}' must be an object.");
        }

        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = JsonBody.Text(ref reader, at);
            reader.Read();
            var start = reader.TokenStartIndex;
            reader.Skip();
            _members.Add((name, body.Slice(start, reader.BytesConsumed - start)));
        }

        Op = Text("op");
    }
}
