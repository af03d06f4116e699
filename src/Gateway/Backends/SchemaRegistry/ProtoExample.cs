namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>
/// Builds the bytes of a valid message in which each field has its zero. The decoder turns them into an example.
/// </summary>
internal static class ProtoExample
{
    /// <summary>Below this depth, a message has only its required fields. That ends a recursive type.</summary>
    private const int DetailedDepth = 3;

    public static byte[] Of(ProtoType type, BoundedJson budget, int depth = 0)
    {
        if (depth > BoundedJson.MaxDepth)
        {
            throw new InvalidDataException("The type has no finite value.");
        }

        var data = new WireWriter();
        var oneofs = new HashSet<string>();

        // An empty well-known type already has its JSON form.
        var isDetailed = depth < DetailedDepth && !type.Name.StartsWith(ProtoTypes.Google, StringComparison.Ordinal);
        foreach (var (number, field) in type.Fields.Where(each => !ProtoDecoder.IsUndefined(each.Value)))
        {
            budget.Step();
            var isFirstOfOneof = field.Oneof is null || oneofs.Add(field.Oneof);
            if (field.IsRequired || (isDetailed && isFirstOfOneof && field.Type != type))
            {
                ValueOf(field, budget, depth).WriteTo(data, number);
            }
        }

        return data.ToArray();
    }

    private static ProtoValue ValueOf(ProtoField field, BoundedJson budget, int depth) => field.Type switch
    {
        null => new(ProtoDecoder.WireTypeOf(field)),
        { Symbols: { } symbols } => new(WireType.Varint, (ulong)symbols.Keys.FirstOrDefault()),
        _ => new(WireType.Delimited, 0, Of(field.Type, budget, depth + 1)),
    };
}
