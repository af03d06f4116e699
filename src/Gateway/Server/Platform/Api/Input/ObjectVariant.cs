using System.Runtime.InteropServices;
using System.Text;

namespace Quorate.Server.Platform.Api.Input;

/// <summary>
/// One form of an object that has several: an operation or a condition of a transaction. Each form reads only some of the schema's members.
/// Sets of members are bit masks over the schema's names.
/// </summary>
internal sealed class ObjectVariant
{
    public const string OpMember = "op";

    /// <summary>The first name of each row is the subject, whose presence selects the condition.</summary>
    private static readonly string[][] Conditions =
    [
        ["collection", "key", "rev", "exists"],
        ["key", "revision", "createRevision", "version", "exists", "value"],
        ["lock", "fencingToken", "held", "owner"],
        ["queue", "length", "ready", "delayed", "inFlight", "dead", "exists"],
        ["election", "leader", "fencingToken", "held"],
        ["counter", "value", "revision", "exists"],
        ["account", "balance", "available"],
    ];

    private readonly byte[]? _quotedOp;
    private readonly ulong _subject;
    private readonly ulong _excluded;

    /// <param name="rejected">Members that the variant's reader rejects with a more specific message.</param>
    /// <param name="excluded">An object with one of these members is not this variant.</param>
    private ObjectVariant(string[] all, string? op, string? subject, string[] names, string[]? rejected = null, string[]? excluded = null)
    {
        _quotedOp = op is null ? null : Encoding.UTF8.GetBytes($"\"{op}\"");
        _subject = MaskOf(subject is null ? [] : [subject]);
        _excluded = MaskOf(excluded ?? []);
        Names = names;
        Read = MaskOf([.. names, .. rejected ?? []]);

        ulong MaskOf(string[] some) => some.Aggregate(0UL, (mask, name) => mask | (1UL << Array.IndexOf(all, name)));
    }

    public string[] Names { get; }

    /// <summary>The members that the variant's reader looks at.</summary>
    public ulong Read { get; }

    /// <summary>The variants of a contract type, in the order in which they are tried; none for most types.</summary>
    public static ObjectVariant[] AllOf(Type? type, string[] all) =>
        type == typeof(Operation) ? [.. type.GetNestedTypes().Select(each => OfOperation(each, all)).OrderByDescending(variant => variant._subject)]
        : type == typeof(TransactionCompare) ? Array.ConvertAll(Conditions, names => OfCondition(names, all))
        : [];

    /// <param name="op">The object's <c>op</c> member, if it has one.</param>
    /// <param name="given">The object's members that are not null.</param>
    public static ObjectVariant? Find(ObjectVariant[] variants, JsonElement op, ulong given)
    {
        var raw = op.ValueKind == JsonValueKind.String ? JsonMarshal.GetRawUtf8Value(op) : default;
        foreach (var variant in variants)
        {
            if ((given & (variant._subject | variant._excluded)) == variant._subject && (variant._quotedOp is null || raw.SequenceEqual(variant._quotedOp)))
            {
                return variant;
            }
        }

        return null;
    }

    private static ObjectVariant OfCondition(string[] names, string[] all) =>
        new(all, op: null, names[0], [.. names, OpMember], excluded: [.. Conditions.Select(other => other[0]).Except(names)]);

    private static ObjectVariant OfOperation(Type type, string[] all)
    {
        var op = OperationNames.All.Single(name => type.Name.StartsWith(name, StringComparison.OrdinalIgnoreCase));
        var names = Array.ConvertAll(ContractTypes.PropertiesOf(type), ContractTypes.NameOf);
        return names.Contains("cache") ? new(all, op, "cache", names, rejected: ["key", "collection", "ifRevision"])
            : names.Contains("collection") ? new(all, op, "collection", names, rejected: ["ifRevision"])
            : new(all, op, subject: null, names, rejected: names.Contains("key") ? ["rev"] : []);
    }
}
