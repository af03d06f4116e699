using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json.Serialization;

namespace Quorate.Gateway.Api.Input;

/// <summary>The members of a kind of object that the gateway returns.</summary>
/// <param name="AlwaysPresent">The number of members that no response omits.</param>
internal sealed record ReturnedShape(HashSet<string> Names, int AlwaysPresent)
{
    public static ReturnedShape Of(params string[] names) => new(new(names, StringComparer.OrdinalIgnoreCase), names.Length);

    public static ReturnedShape Of(Type type)
    {
        var properties = ObjectSchema.PropertiesOf(type);
        return Of(Array.ConvertAll(properties, ObjectSchema.NameOf)) with
        {
            AlwaysPresent = properties.Count(property => !property.IsDefined(typeof(JsonIgnoreAttribute))),
        };
    }

    /// <summary>Callers drop nulls and members that they do not need, so most members suffice. A single unread member was probably written by hand.</summary>
    /// <param name="given">All members of an object in a request.</param>
    /// <param name="unread">Those that the operation does not read.</param>
    public bool Matches(List<string> given, List<string> unread) =>
        unread.Count > 1 && unread.Count(Names.Contains) > 1 && given.Count(Names.Contains) > AlwaysPresent / 2;
}

/// <summary>Collects the response types of all routes, to find the objects that a caller can send back to an operation.</summary>
internal sealed class ReturnedObjects
{
    /// <summary>The member that names the target of a transaction's operation, and the resource of that target. The first row that applies counts.</summary>
    private static readonly (string Member, string Resource)[] Targets =
    [
        ("collection", "collections"), ("cache", "cache"), ("key", "kv"), ("counter", "counters"), ("queue", "queues"), ("lock", "locks"),
        ("election", "elections"), ("topic", "events"), ("from", "ledger"),
    ];

    /// <summary>The result of a get in a batch, and in a transaction.</summary>
    private static readonly ReturnedShape[] Results =
    [
        ReturnedShape.Of("ok", "revision", "value", "expiresAt", "sessionId"),
        ReturnedShape.Of("op", "key", "exists", "revision", "value", "expiresAt", "sessionId"),
    ];

    private readonly ConcurrentDictionary<(string Method, string Route), Type[]> _responses = new();
    private readonly ConcurrentDictionary<string, ReturnedShape[]> _resources = new();

    public void Add(string method, string route, Type[] responses) => _responses[(method, route)] = responses;

    public Type[] ResponsesOf(string method, string route) => _responses.GetValueOrDefault((method, route), []);

    /// <summary>For an operation with a body: the objects at every level of its resource's responses. Leased tasks belong to <c>task-queues</c>.</summary>
    public ReturnedShape[] OfResource(string route) => Named(ResourceOf(route));

    /// <summary>For an operation without a body: only the object that its path names. A message in the body must not delete its whole queue.</summary>
    public ReturnedShape[] OfPath(string route) =>
    [
        .. from each in _responses
           where each.Key.Route == route || (!route.EndsWith('}') && each.Key.Route == route[..Math.Max(0, route.LastIndexOf('/'))])
           from type in each.Value
           select ReturnedShape.Of(type),
    ];

    public ReturnedShape[] OfVariant(string[] names) =>
        Array.Find(Targets, target => names.Contains(target.Member)).Resource is { } resource ? Named(resource) : [];

    /// <summary>The first segment after the API's root.</summary>
    private static string ResourceOf(string route) => route.Split('/', ':').ElementAtOrDefault(3) ?? "";

    private static void Collect(Type type, HashSet<Type> found)
    {
        if (ObjectSchema.IsContract(type) && found.Add(type))
        {
            Array.ForEach(ObjectSchema.PropertiesOf(type), property => Collect(ObjectSchema.ItemTypeOf(property.PropertyType), found));
        }
    }

    private ReturnedShape[] Named(string resource) => _resources.GetOrAdd(resource, name =>
    {
        var types = new HashSet<Type>();
        foreach (var type in _responses.Where(each => ResourceOf(each.Key.Route) == name).SelectMany(each => each.Value))
        {
            Collect(type, types);
        }

        // Results of operations omit nearly every member, so they would match almost any object.
        types.RemoveWhere(type => type.IsAssignableTo(typeof(OperationResult)));
        return [.. types.Select(type => ReturnedShape.Of(type)), .. name is "kv" or "counters" ? Results : []];
    });
}
