using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Http;

namespace Quorate.Server.Platform.Api.Input;

/// <summary>
/// Rejects the unknown names in the query and the body of one operation before its handler runs, whichever reader the
/// handler uses. Only the read-only members of a returned object are exempt, so that a caller can send it back.
/// </summary>
internal sealed class InputCheck : IJsonBodyCheck
{
    /// <summary>Clients add this parameter to every request, even if the result is the same in all regions.</summary>
    private const string RegionParameter = "region";

    private readonly ParameterDoc[] _query;
    private readonly string[] _parameters;
    private readonly OtherInput[] _headers;
    private readonly Lazy<ObjectSchema> _body;
    private readonly Type? _type;
    private readonly RevisionMember? _revision;

    /// <param name="ofPath">
    /// The objects that the operation's path returns. Called at the first request, when all routes are known.
    /// </param>
    private InputCheck(EndpointBuilder endpoint, Func<IEnumerable<Type>> ofPath)
    {
        var metadata = endpoint.Metadata;
        var docs = metadata.OfType<ParameterDoc>().ToLookup(doc => doc.In);
        _type = metadata.OfType<IAcceptsMetadata>()
            .LastOrDefault(body => body.ContentTypes.Contains(Answer.Json))?.RequestType;
        _revision = RevisionMember.Of(endpoint);
        _query = [.. docs[ParameterLocation.Query]];
        _parameters = Array.ConvertAll(_query, doc => doc.Name);
        _headers = [.. docs[ParameterLocation.Header].Select(doc => OtherInput.Of("the header", doc.Name))];

        // An operation without a body takes only the object that its path names.
        // A message in the body must not delete its whole queue.
        Type[] declared = _type is null ? [] : [.. metadata.OfType<AcceptedBack>().SelectMany(each => each.Types)];
        _body = new(() => new ObjectSchema(_type, ofPath(), declared));
    }

    /// <summary>
    /// Checks the input of all endpoints of a group. Call it last, so that the check precedes approvals and the routing
    /// to a region.
    /// </summary>
    public static RouteGroupBuilder ApplyTo(RouteGroupBuilder group)
    {
        var returned = new ConcurrentDictionary<(string Method, string Route), Type[]>();
        ((IEndpointConventionBuilder)group).Finally(endpoint =>
        {
            // A probe must not fail because of what a load balancer appends to it.
            if (endpoint is not RouteEndpointBuilder { RoutePattern.RawText: { } route }
                || route is Routes.Live or Routes.Ready or Routes.Serving)
            {
                return;
            }

            route = route.TrimEnd('/');
            var method = endpoint.Metadata.OfType<IHttpMethodMetadata>().First().HttpMethods[0];
            var responses = endpoint.Metadata.OfType<IProducesResponseTypeMetadata>().Select(response => response.Type);
            returned[(method, route)] =
                [.. responses.OfType<Type>().Where(type => type != typeof(Problem)).Select(ContractTypes.ItemTypeOf)];

            // The route of a verb, such as /locks/{name}/release, acts on the object of its parent.
            var parent = route.EndsWith('}') ? route : route[..Math.Max(0, route.LastIndexOf('/'))];
            Apply(endpoint, new InputCheck(
                endpoint,
                () => returned.Where(each => each.Key.Route == route || each.Key.Route == parent)
                    .SelectMany(each => each.Value)));
        });
        return group;
    }

    /// <summary>Checks an object that arrives through the hub, as the route with that body does.</summary>
    public static void CheckArgument<T>(EndpointDataSource routes, JsonElement body)
    {
        var check = routes.Endpoints.Select(endpoint => endpoint.Metadata.GetMetadata<InputCheck>())
            .FirstOrDefault(each => each?._type == typeof(T));
        var schema = check?._body.Value ?? new ObjectSchema(typeof(T), [], []);
        if (schema.FindUnknown(body) is { } unknown)
        {
            throw unknown.ToError("member");
        }
    }

    public bool AcceptsOnlyMember(ReadOnlySpan<byte> name) => _body.Value.IsLeaf(name);

    public bool AcceptsFlatObject(ReadOnlySpan<byte> json) => _body.Value.IsFlatObject(json);

    public void Check(HttpContext context, JsonElement body)
    {
        _revision?.Read(context, body);
        if (_body.Value.FindUnknown(body, _revision?.Name) is not { } unknown)
        {
            return;
        }

        if (unknown.Parent == "")
        {
            var parameters = _parameters.Select(each => OtherInput.Of("the query parameter", each));
            unknown = unknown with
            {
                Others = [.. unknown.Others, .. parameters, .. _headers],
                Reason = unknown.Reason ?? _revision?.Explain(unknown.Name),
            };
        }

        throw unknown.ToError("member");
    }

    private static void Apply(EndpointBuilder endpoint, InputCheck check)
    {
        var handler = endpoint.RequestDelegate!;
        endpoint.Metadata.Add(check);
        endpoint.RequestDelegate = context =>
        {
            check.CheckQuery(context);
            return handler(context);
        };
        if (endpoint.Metadata.OfType<EndpointProblems>().FirstOrDefault() is { } problems
            && !problems.Kinds.Contains(ApiProblems.InvalidArgument))
        {
            endpoint.Metadata.Add(new EndpointProblems([ApiProblems.InvalidArgument]));
        }
    }

    private void CheckQuery(HttpContext context)
    {
        if (!context.Request.QueryString.HasValue)
        {
            return;
        }

        foreach (var (name, values) in context.Request.Query)
        {
            if (name.Equals(RegionParameter, StringComparison.OrdinalIgnoreCase))
            {
                continue;
            }

            var doc = FindParameter(name);
            if (values.Count > 1 && !doc.IsRepeatable)
            {
                throw new InvalidArgumentException(doc.Name, $"'{doc.Name}' is given twice.");
            }

            // An empty string is a filter that selects everything. An empty number is an unset variable in a script.
            if (doc.Type != JsonSchemaType.String && values == "")
            {
                var expected = doc.Type == JsonSchemaType.Boolean ? "true or false" : "a number";
                throw new InvalidArgumentException(doc.Name, $"'{doc.Name}' must be {expected}, but is empty.");
            }
        }
    }

    /// <summary>The framework matches query parameters in any letter case.</summary>
    private ParameterDoc FindParameter(string name)
    {
        foreach (var doc in _query)
        {
            if (doc.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            {
                return doc;
            }
        }

        var members = _body.Value.Names.Select(member => OtherInput.Of("the body member", member));
        throw new UnknownName(name, _parameters, [.. members, .. _headers]).ToError("query parameter");
    }
}
