using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Api.Input;

/// <summary>The declarations of <see cref="RouteInput"/> that apply to one operation.</summary>
internal sealed partial class DeclaredInput(IEnumerable<object> metadata)
{
    /// <summary>These also ask for something with 0, false or an empty string.</summary>
    private static readonly HashSet<string> WithAnyValue =
        NearMisses.StemsOf("expected overwrite success partition offset position start from upTo");

    private readonly HashSet<string> _rejected =
        [.. metadata.OfType<Rejected>().SelectMany(each => each.Words).SelectMany(NearMisses.StemsOf)];

    private readonly HashSet<string> _ignored =
        [.. metadata.OfType<Ignored>().SelectMany(each => each.Words).SelectMany(NearMisses.StemsOf)];

    public ReturnedShape[] Shapes { get; } =
        [.. metadata.OfType<Returned>().SelectMany(each => each.Types).Select(ReturnedShape.Of)];

    /// <param name="value">Not <see cref="InputValue.Null"/>.</param>
    public bool Rejects(string name, InputValue value)
    {
        if (_rejected.Count == 0)
        {
            return false;
        }

        var stem = NameSimilarity.Stem(name);
        return _rejected.Contains(stem) && (value == InputValue.Other || WithAnyValue.Contains(stem));
    }

    /// <param name="name">A path, such as <c>records[0].version</c>. It is declared without its indexes.</param>
    public bool Ignores(string name) =>
        _ignored.Count > 0 && _ignored.Contains(NameSimilarity.Stem(ArrayIndex().Replace(name, "")));

    public bool AcceptsBack(string name) => Array.Exists(Shapes, shape => shape.Names.Contains(name));

    [GeneratedRegex(@"\[[0-9]+\]")]
    private static partial Regex ArrayIndex();

    public sealed record Rejected(string[] Words);

    public sealed record Ignored(string[] Words);

    public sealed record Returned(Type[] Types);
}

/// <summary>The members of a kind of object that the gateway returns.</summary>
/// <param name="AlwaysPresent">The number of members that no response omits.</param>
internal sealed record ReturnedShape(HashSet<string> Names, int AlwaysPresent)
{
    public static ReturnedShape Of(Type type)
    {
        var properties = ObjectSchema.PropertiesOf(type);
        var names = properties.Select(ObjectSchema.NameOf).ToHashSet(StringComparer.OrdinalIgnoreCase);
        return new ReturnedShape(names, properties.Count(property => !property.IsDefined(typeof(JsonIgnoreAttribute))));
    }

    /// <summary>
    /// Callers drop nulls and members that they do not need, so half the members suffice. A single unread member was probably written
    /// by hand.
    /// </summary>
    /// <param name="given">All members of an object in a request.</param>
    /// <param name="unread">Those that the operation does not read.</param>
    public bool Matches(List<string> given, List<string> unread) =>
        unread.Count > 1 && unread.Count(Names.Contains) > 1 && 2 * given.Count(Names.Contains) >= AlwaysPresent;
}
