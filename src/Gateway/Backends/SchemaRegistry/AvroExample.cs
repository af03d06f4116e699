using System.Text;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>
/// Builds the bytes of a valid Avro value, with zeros and empty strings. The decoder turns them into an example.
/// </summary>
internal sealed class AvroExample(BoundedJson budget)
{
    /// <summary>
    /// Below this depth, a union is null if it can be, and a collection is empty. That ends a recursive type.
    /// </summary>
    private const int DetailedDepth = 4;

    private readonly WireWriter _data = new();
    private readonly HashSet<AvroType> _open = [];

    public static byte[] Of(AvroType type, BoundedJson budget)
    {
        var example = new AvroExample(budget);
        example.Write(type, depth: 0);
        return example._data.ToArray();
    }

    private static byte[] ZeroOf(AvroType type) => type switch
    {
        { Kind: "null" } => [],
        { Kind: "float" } => new byte[sizeof(float)],
        { Kind: "double" } => new byte[sizeof(double)],
        { Kind: "fixed" } => new byte[type.Size],
        { Kind: "bytes", Logical: "decimal" } => [2, 0],
        { Kind: "string", Logical: "uuid" } => [2 * 36, .. Encoding.ASCII.GetBytes(Guid.Empty.ToString())],
        _ => [0],
    };

    private void Write(AvroType type, int depth)
    {
        type = type.Resolved;
        budget.Step(Math.Clamp(type.Size, 1, BoundedJson.MaxCost));
        if (depth > BoundedJson.MaxDepth || type is { Kind: "union", Parts: [] })
        {
            throw new InvalidDataException("The type has no finite value.");
        }

        switch (type.Kind)
        {
            case "record" or "error":
                _open.Add(type);
                foreach (var field in type.Parts)
                {
                    Write(field, depth + 1);
                }

                _open.Remove(type);
                break;
            case "union":
                var branch = BranchOf(type, depth);
                _data.Zigzag(branch);
                Write(type.Parts[branch], depth);
                break;
            case "array" or "map" when IsWorthShowing(type.Parts[0], depth):
                _data.Zigzag(1);
                _data.Raw(type.Kind == "map" ? "\u0006key"u8 : []);
                Write(type.Parts[0], depth + 1);
                _data.Zigzag(0);
                break;
            default:
                _data.Raw(ZeroOf(type));
                break;
        }
    }

    private int BranchOf(AvroType union, int depth)
    {
        var shown = Array.FindIndex(union.Parts, branch => branch.Kind != "null" && IsWorthShowing(branch, depth));
        if (shown >= 0)
        {
            return shown;
        }

        return Math.Max(0, Array.FindIndex(union.Parts, branch => !AvroUnions.IsRecord(branch.Resolved)));
    }

    private bool IsWorthShowing(AvroType type, int depth) => depth < DetailedDepth && !_open.Contains(type.Resolved);
}
