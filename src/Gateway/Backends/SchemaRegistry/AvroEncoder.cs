using System.Text;
using System.Text.Json;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Converts JSON to Avro's binary encoding. It accepts what <see cref="AvroDecoder"/> writes.</summary>
/// <param name="isDefault">
/// Whether the JSON is a field's default. The specification writes it without logical types, with bytes as Latin-1, and
/// with the first branch of a union that fits.
/// </param>
internal sealed class AvroEncoder(ValueWalk walk, bool isDefault = false)
{
    /// <summary>An exception takes about as long as encoding this many bytes.</summary>
    private const int RejectedBranchCost = 256;

    public void Write(AvroType type, JsonElement value, WireWriter data)
    {
        type = type.Resolved;
        switch (type.Kind)
        {
            case "union":
                WriteUnion(type, value, data);
                break;
            case "record" or "error":
                WriteRecord(type, value, data);
                break;
            case "array":
                WriteArray(type.Parts[0], value, data);
                break;
            case "map":
                WriteMap(type.Parts[0], value, data);
                break;
            default:
                var before = data.Length;
                WritePrimitive(type, value, data);
                walk.Step(data.Length - before);
                break;
        }
    }

    private static void WriteSized(byte[] bytes, WireWriter data)
    {
        data.Zigzag(bytes.Length);
        data.Raw(bytes);
    }

    private static string Listed(IEnumerable<string> names) => SchemaCache.Shorten(string.Join(", ", names));

    private static InvalidDataException Ambiguous(IEnumerable<AvroType> branches)
    {
        var names = branches.Select(AvroUnions.NameOf).ToList();
        return new($"fits several branches of its union: {Listed(names)}. Name one, as in {{\"{AvroUnions.Mark}{names[0]}\": …}}");
    }

    private void WritePrimitive(AvroType type, JsonElement value, WireWriter data)
    {
        switch (type.Kind)
        {
            case "null":
                JsonScalars.Require(value, JsonValueKind.Null, "null");
                break;
            case "boolean":
                data.Varint(JsonScalars.Boolean(value) ? 1u : 0u);
                break;
            case "int" or "long":
                data.Zigzag(AvroLogicalTypes.IntegerOf(type, value));
                break;
            case "float":
                data.Fixed(
                    BitConverter.SingleToUInt32Bits(JsonScalars.Floating<float>(value, isDefault)), sizeof(float));
                break;
            case "double":
                data.Fixed(
                    BitConverter.DoubleToUInt64Bits(JsonScalars.Floating<double>(value, isDefault)), sizeof(double));
                break;
            case "string":
                WriteSized(isDefault ? JsonScalars.Utf8(value) : AvroLogicalTypes.StringOf(type, value), data);
                break;
            case "bytes":
                WriteSized(BytesOf(type, value), data);
                break;
            case "fixed":
                var bytes = BytesOf(type, value);
                data.Raw(bytes.Length == type.Size ? bytes : throw JsonScalars.Expected($"exactly {type.Size} bytes"));
                break;
            default:
                var symbol = value.ValueKind == JsonValueKind.String ? type.Positions[value.GetString()!].FirstOrDefault(-1) : -1;
                data.Zigzag(symbol >= 0 ? symbol : throw JsonScalars.Expected($"one of {Listed(type.Names)}"));
                break;
        }
    }

    private byte[] BytesOf(AvroType type, JsonElement value) =>
        isDefault ? Encoding.Latin1.GetBytes(JsonScalars.Text(value)) : AvroLogicalTypes.BytesOf(type, value);

    private void WriteRecord(AvroType type, JsonElement value, WireWriter data)
    {
        var given = new Dictionary<string, JsonElement>();
        foreach (var member in walk.Members(value))
        {
            if (!type.Positions.Contains(member.Name) && !isDefault)
            {
                throw new InvalidDataException($"is not a field of {type.Name}. Its fields are {Listed(type.Names)}");
            }

            given[member.Name] = member.Value;
        }

        foreach (var (position, name) in type.Names.Index())
        {
            walk.Enter($".{name}");
            if (given.TryGetValue(name, out var member))
            {
                Write(type.Parts[position], member, data);
            }
            else
            {
                var fallback = type.Defaults[position]
                    ?? throw new InvalidDataException("is required, because it has no default");
                new AvroEncoder(walk, isDefault: true).Write(type.Parts[position], fallback, data);
            }

            walk.Leave();
        }
    }

    private void WriteArray(AvroType item, JsonElement value, WireWriter data)
    {
        if (value.ValueKind == JsonValueKind.Array && value.GetArrayLength() > 0)
        {
            data.Zigzag(value.GetArrayLength());
        }

        foreach (var each in walk.Items(value))
        {
            Write(item, each, data);
        }

        data.Zigzag(0);
    }

    private void WriteMap(AvroType item, JsonElement value, WireWriter data)
    {
        if (value.ValueKind == JsonValueKind.Object && value.GetPropertyCount() > 0)
        {
            data.Zigzag(value.GetPropertyCount());
        }

        foreach (var member in walk.Members(value))
        {
            walk.Step(member.Name.Length);
            WriteSized(Encoding.UTF8.GetBytes(member.Name), data);
            Write(item, member.Value, data);
        }

        data.Zigzag(0);
    }

    private void WriteUnion(AvroType union, JsonElement value, WireWriter data)
    {
        walk.Step(union.Parts.Length);
        var candidates = CandidatesOf(union, value);
        if (candidates is [var only])
        {
            WriteBranch(union, only, data);
            return;
        }

        var fitting = new List<(AvroType Branch, byte[] Bytes)>();
        foreach (var candidate in candidates.TakeWhile(_ => !isDefault || fitting.Count == 0))
        {
            if (Try(union, candidate) is { } bytes)
            {
                fitting.Add((union.Parts[candidate.Position], bytes));
            }
        }

        if (fitting.Count > 1)
        {
            throw Ambiguous(fitting.Select(each => each.Branch));
        }

        if (fitting.Count == 0)
        {
            var names = Listed(union.Parts.Select(AvroUnions.NameOf));
            throw new InvalidDataException(
                $"fits no branch of its union: {names}. Name one to see why, as in {{\"@name\": …}}");
        }

        data.Raw(fitting[0].Bytes);
    }

    private List<Candidate> CandidatesOf(AvroType union, JsonElement value)
    {
        var all = union.Parts.Select((_, position) => new Candidate(position, value, Wrapper: null)).ToList();
        if (isDefault)
        {
            return all;
        }

        var candidates = all.FindAll(each => AvroUnions.MayHold(union.Parts[each.Position].Resolved, value));
        if (value.ValueKind == JsonValueKind.Object && value.GetPropertyCount() == 1)
        {
            // Avro's own JSON encoding names the branch without a mark. Such an object might also be a record or a map.
            var member = value.EnumerateObject().First();
            var isMarked = member.Name.StartsWith(AvroUnions.Mark, StringComparison.Ordinal);
            var name = isMarked ? member.Name[AvroUnions.Mark.Length..] : member.Name;
            var position = Array.FindIndex(union.Parts, branch => AvroUnions.NameOf(branch) == name);
            if (position >= 0)
            {
                var named = new Candidate(position, member.Value, member.Name);
                return isMarked ? [named] : [.. candidates, named];
            }
        }

        // The only branch besides null has the best error, and also accepts a decimal as a number.
        var others = all.FindAll(each => union.Parts[each.Position].Kind != "null");
        return candidates.Count == 0 && others.Count == 1 ? others : candidates;
    }

    private void WriteBranch(AvroType union, Candidate candidate, WireWriter data)
    {
        var depth = walk.Depth;
        if (candidate.Wrapper is not null)
        {
            walk.Enter($".{candidate.Wrapper}");
        }

        data.Zigzag(candidate.Position);
        Write(union.Parts[candidate.Position], candidate.Value, data);
        walk.ReturnTo(depth);
    }

    /// <returns>Null if the value does not fit the branch.</returns>
    private byte[]? Try(AvroType union, Candidate candidate)
    {
        var depth = walk.Depth;
        var data = new WireWriter();
        try
        {
            WriteBranch(union, candidate, data);
            return data.ToArray();
        }
        catch (InvalidDataException) when (!walk.IsExhausted)
        {
            walk.ReturnTo(depth);
            walk.Step(RejectedBranchCost);
            return null;
        }
    }

    /// <param name="Wrapper">The member that names the branch; null if the value stands alone.</param>
    private readonly record struct Candidate(int Position, JsonElement Value, string? Wrapper);
}
