using System.Buffers;
using System.Text;
using System.Text.Unicode;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Transactions;

/// <summary>
/// An operation of a transaction or a batch as it stands in the request's pipe. Its members are found here and read by the feature that it belongs to,
/// so that values stay the bytes that the client sent. To be used only while the body is parsed.
/// </summary>
/// <remarks>One instance reads all operations of an array in turn. It builds the path of a member only for an error message.</remarks>
/// <param name="array">The name of the array, such as <c>then</c>.</param>
/// <param name="rights">Whatever it names, the caller must be allowed to.</param>
internal sealed class OperationBody(string array, HttpContext context, Rights rights)
{
    /// <summary>The current operation has the first <see cref="_count"/>. A slot keeps its strings, which the next operation often repeats.</summary>
    private readonly List<Member> _members = new(4);
    private int _count;
    private int _index = -1;
    private List<(string Member, string Kind, string Name)>? _reserved;

    /// <summary>Reads the value that the reader stands before.</summary>
    public delegate T ValueReader<out T>(ref Utf8JsonReader reader, in ReadOnlySequence<byte> body, string field);

    /// <summary>The path of the operation, such as <c>then[3]</c>.</summary>
    public string At => $"{array}[{_index}]";

    /// <summary>Where the request changes documents.</summary>
    public string Region => field ??= context.RequestServices.GetRequiredService<Region>().Id;

    public HttpResponse Response => context.Response;

    public string? Op { get; private set; }

    /// <summary>Reads the array of operations that follows a property name.</summary>
    /// <param name="max">Operations that there may be; one more is an error.</param>
    public static List<Operation> ReadAll(
        ref Utf8JsonReader reader, in ReadOnlySequence<byte> body, string field, HttpContext context, Rights rights, int max,
        Func<InvalidArgumentException> tooMany, Func<OperationBody, Operation> read)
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

        var operation = new OperationBody(field, context, rights);
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            if (operations.Count >= max)
            {
                throw tooMany();
            }

            operation.ReadNext(ref reader, body);
            operations.Add(read(operation));
        }

        return operations;
    }

    /// <summary>The place of a member, for messages.</summary>
    public string Field(string member) => $"{At}.{member}";

    /// <summary>Whether there is such a member that is not null.</summary>
    public bool Has(string member) => Find(member) is { Kind: not JsonTokenType.Null };

    /// <summary>A member that is a text; null when there is none.</summary>
    public string? Text(string member)
    {
        if (Find(member) is not { } found)
        {
            return null;
        }

        if (found.TryGetPlainString(out var quoted))
        {
            var text = quoted[1..^1];
            return found.Text = found.Text is { } known && Ascii.Equals(text, known) ? known : Encoding.UTF8.GetString(text);
        }

        var reader = new Utf8JsonReader(found.Value);
        return JsonBody.ReadText(ref reader, Field(member));
    }

    /// <summary>A member that is a whole number; null when there is none.</summary>
    public long? Integer(string member)
    {
        if (Find(member) is not { Value: var value })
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
        if (Find(member) is not { Kind: not JsonTokenType.Null, Value: var value })
        {
            return null;
        }

        var reader = new Utf8JsonReader(value);
        return read(ref reader, value, Field(member));
    }

    /// <summary>A member that is any JSON value, as the client sent it; null when there is none.</summary>
    public byte[]? Json(string member)
    {
        if (Find(member) is not { } found)
        {
            return null;
        }

        if (found.TryGetPlainString(out var quoted))
        {
            return quoted.ToArray();
        }

        var reader = new Utf8JsonReader(found.Value);
        return JsonBody.ReadValue(ref reader, found.Value, Field(member));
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
        // A decoded string has no unpaired surrogate, and at most 3 bytes of UTF-8 for each character.
        var text = Text(member);
        var name = text is { Length: > 0 and <= Names.MaxBytes / 3 } ? text : Names.RequireReference(Field(member), text);
        if (Names.IsReserved(name))
        {
            (_reserved ??= []).Add((member, kind, name));
        }

        return name;
    }

    /// <summary>A member that is a duration in milliseconds; null when there is none.</summary>
    /// <exception cref="InvalidArgumentException">It is out of range.</exception>
    public long? Duration(string member, long min, long max) => Integer(member) is { } ms ? Durations.Require(Field(member), ms, min, max) : null;

    /// <summary>The expected revision: <c>ifRevision</c>, or else that of an object that is sent back.</summary>
    /// <exception cref="InvalidArgumentException">It is negative.</exception>
    public long? Revision()
    {
        var member = Has("ifRevision") ? "ifRevision" : "revision";
        var revision = Integer(member);
        return revision < 0 ? throw Invalid(member, "must not be negative.") : revision;
    }

    /// <exception cref="InvalidArgumentException">There is no fencing token, or it cannot be one.</exception>
    public long Token() => Integer("fencingToken") switch
    {
        null => throw Invalid("fencingToken", "is required."),
        <= 0 => throw Invalid("fencingToken", "must be positive."),
        { } token => token,
    };

    public InvalidArgumentException Invalid(string member, string what) => new(Field(member), $"'{Field(member)}' {what}");

    private Member? Find(string member)
    {
        // As in any JSON object, the last one counts.
        for (var i = _count - 1; i >= 0; i--)
        {
            if (_members[i].Name == member)
            {
                return _members[i];
            }
        }

        return null;
    }

    private void ReadNext(ref Utf8JsonReader reader, in ReadOnlySequence<byte> body)
    {
        (_index, _count, _reserved) = (_index + 1, 0, null);
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            throw new InvalidArgumentException(At, $"'{At}' must be an object.");
        }

        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (_count == _members.Count)
            {
                _members.Add(new Member());
            }

            var member = _members[_count++];
            if (reader.HasValueSequence || reader.ValueIsEscaped || !Ascii.Equals(reader.ValueSpan, member.Name))
            {
                member.Name = JsonBody.Text(ref reader, At);
            }

            reader.Read();
            var start = reader.TokenStartIndex;
            (member.Kind, member.IsEscaped) = (reader.TokenType, reader.ValueIsEscaped);
            reader.Skip();
            member.Value = body.Slice(start, reader.BytesConsumed - start);
        }

        Op = Text("op");
    }

    private sealed class Member
    {
        public string Name { get; set; } = "";

        public ReadOnlySequence<byte> Value { get; set; }

        public JsonTokenType Kind { get; set; }

        public bool IsEscaped { get; set; }

        /// <summary>The string that was last decoded in this slot, possibly for an earlier operation.</summary>
        public string? Text { get; set; }

        /// <summary>Whether the value is a valid string that needs no unescaping.</summary>
        public bool TryGetPlainString(out ReadOnlySpan<byte> quoted)
        {
            quoted = Value.FirstSpan;
            return Kind == JsonTokenType.String && !IsEscaped && Value.IsSingleSegment && Utf8.IsValid(quoted);
        }
    }
}
