using System.Reflection;
using System.Text.Json.Serialization;

namespace Quorate.Server.Platform.Api.Input;

/// <summary>The members of a kind of object that the gateway returns, derived from its response type.</summary>
internal sealed class ReturnedShape
{
    /// <summary>A caller removes these members to write unconditionally.</summary>
    private static readonly string[] Conditions = ["revision", "version", "rev"];

    private readonly HashSet<string> _names;

    // The members that have a value in every response.
    private readonly string[] _required;

    public ReturnedShape(Type type)
    {
        var properties = ContractTypes.PropertiesOf(type);
        var nullability = new NullabilityInfoContext();
        _names = new(properties.Select(ContractTypes.NameOf), StringComparer.OrdinalIgnoreCase);
        _required =
        [
            .. properties
                .Where(property => !property.IsDefined(typeof(JsonIgnoreAttribute)))
                .Where(property => nullability.Create(property).ReadState != NullabilityState.Nullable)
                .Select(ContractTypes.NameOf)
                .Except(Conditions),
        ];
    }

    public bool Has(string name) => _names.Contains(name);

    /// <summary>
    /// Whether an object of a request is a copy of such an object. Callers drop members that they do not need, so half of
    /// them suffice. An incomplete object with one read-only member is handwritten, and that member asks for something.
    /// </summary>
    /// <param name="given">All members of the object.</param>
    /// <param name="unread">Those that the operation does not read.</param>
    public bool Matches(IReadOnlySet<string> given, IReadOnlyList<string> unread)
    {
        var present = _required.Count(given.Contains);
        if (unread.Count(Has) > 1)
        {
            return present > 0 && 2 * present >= _required.Length;
        }

        return present > 1 && present == _required.Length;
    }
}
