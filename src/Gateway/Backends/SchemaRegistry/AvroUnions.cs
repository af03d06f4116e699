using System.Text.Json;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Which branches of an Avro union a JSON value can stand for.</summary>
internal static class AvroUnions
{
    /// <summary>Precedes the name of a branch, as in <c>{"@long": 5}</c>. No Avro name contains it.</summary>
    public const string Mark = "@";

    [Flags]
    private enum Forms
    {
        Null = 1,
        Boolean = 2,
        Number = 4,
        String = 8,
        Array = 16,
        Object = 32,
    }

    public static string NameOf(AvroType branch) => branch.Resolved.Name ?? branch.Kind;

    /// <summary>Whether a value of the branch, as the decoder writes it, might fit another branch too.</summary>
    public static bool NeedsName(AvroType union, AvroType branch, BoundedJson json)
    {
        json.Step(union.Parts.Length / 8);
        if (IsRecord(branch.Resolved) && branch.Resolved.Names is [var field] && NamesBranch(union, field))
        {
            return true;
        }

        return union.Parts.Any(other => other != branch && Overlap(branch.Resolved, other.Resolved));
    }

    /// <summary>Whether the encoder would read an object with only this member as the name of a branch.</summary>
    public static bool NamesBranch(AvroType union, string member)
    {
        var name = member.StartsWith(Mark, StringComparison.Ordinal) ? member[Mark.Length..] : member;
        return union.Parts.Any(branch => NameOf(branch) == name);
    }

    /// <summary>
    /// Whether the decoder could have written a value of this form for the branch. The content is not checked.
    /// </summary>
    public static bool MayHold(AvroType branch, JsonElement value)
    {
        if (!FormsOf(branch).HasFlag(FormOf(value)))
        {
            return false;
        }

        if (IsRecord(branch))
        {
            return value.EnumerateObject().All(member => branch.Positions.Contains(member.Name));
        }

        if (branch.Kind is not ("int" or "long") || JsonScalars.Number(value)?.Scaled(0) is not { } number)
        {
            return true;
        }

        // Only a number that JavaScript would round is written as a string.
        return value.ValueKind == JsonValueKind.Number
            || System.Numerics.BigInteger.Abs(number) > BoundedJson.MaxSafeInteger;
    }

    public static bool IsRecord(AvroType type) => type.Kind is "record" or "error";

    private static bool Overlap(AvroType written, AvroType other)
    {
        // A record is written with all its fields, so another record fits only if it has each of them.
        if (IsRecord(written) && IsRecord(other))
        {
            return written.Names.All(other.Positions.Contains);
        }

        return (FormsOf(written) & FormsOf(other)) != 0;
    }

    private static Forms FormOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Null => Forms.Null,
        JsonValueKind.Number => Forms.Number,
        JsonValueKind.String => Forms.String,
        JsonValueKind.Array => Forms.Array,
        JsonValueKind.Object => Forms.Object,
        _ => Forms.Boolean,
    };

    private static Forms FormsOf(AvroType type) => type.Kind switch
    {
        "null" => Forms.Null,
        "boolean" => Forms.Boolean,
        "int" when type.Logical is null => Forms.Number,
        "int" or "long" or "float" or "double" => Forms.Number | Forms.String,
        "array" => Forms.Array,
        "map" or "record" or "error" => Forms.Object,
        _ => Forms.String,
    };
}
