using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.Net.Http.Headers;
using Microsoft.OpenApi;
using Quorate.Gateway.Api.OpenApi;
using Quorate.Gateway.Http;

namespace Quorate.Gateway.Api.Input;

/// <summary>
/// Checks the names in the query and the body of one operation before its handler runs, whichever reader the handler uses. An unknown name is rejected if
/// <see cref="InputRule"/> says so, the operation is not one of <see cref="LenientOperations"/>, or the caller prefers strict
/// handling.
/// Otherwise it is ignored and reported.
/// </summary>
internal sealed class InputCheck : IJsonBodyCheck
{
    /// <summary>Bounds the time spent on comparing names. Equal names in the items of a list count once.</summary>
    public const int MaxUnknownNames = 10_000;

    /// <summary>Clients add this parameter to every request, including those whose result is the same in all regions.</summary>
    private const string RegionParameter = "region";

    private const string StrictReason = "The request prefers strict handling.";
    private const string NotLenient = "This operation ignores no unknown name.";

    /// <summary>Headers that make a write conditional or safe to retry. Callers often send them as members instead.</summary>
    private static readonly string[] WriteHeaderNames = [HeaderNames.IfMatch, HeaderNames.IfNoneMatch, Headers.Fencing, Headers.IdempotencyKey];

    private readonly string[] _parameters;
    private readonly OtherInput[] _headers;
    private readonly Lazy<ObjectSchema> _body;
    private readonly Lazy<DeclaredInput> _declared;
    private readonly Type? _type;
    private readonly RevisionMember? _revision;
    private readonly bool _isLenient;
    private readonly Action<HttpContext, InputPart, IReadOnlyList<string>> _report;

    /// <param name="responses">What a caller may write back member by member. Called at the first request, when all routes are
    /// known.</param>
    /// <param name="ofPath">The objects that the operation's path returns. Also called at the first request.</param>
    private InputCheck(EndpointBuilder endpoint, Func<Type[]> responses, Func<IEnumerable<Type>> ofPath)
    {
        var metadata = endpoint.Metadata;
        var docs = metadata.OfType<ParameterDoc>().ToLookup(doc => doc.In, doc => doc.Name);
        var operation = metadata.OfType<IEndpointNameMetadata>().LastOrDefault()?.EndpointName ?? "";
        var meter = endpoint.ApplicationServices.GetService<IgnoredInputMeter>();
        _type = metadata.OfType<IAcceptsMetadata>().LastOrDefault(body => body.ContentTypes.Contains(Answer.Json))?.RequestType;
        _isLenient = operation == "" || LenientOperations.All.Contains(operation)
            || metadata.OfType<IExcludeFromDescriptionMetadata>().Any();
        _revision = RevisionMember.Of(endpoint);
        _parameters = [.. docs[ParameterLocation.Query]];
        var headers = docs[ParameterLocation.Header].Intersect(WriteHeaderNames);
        if (LenientOperations.WithLaterPrecondition.Contains(operation))
        {
            headers = headers.Except([HeaderNames.IfMatch, HeaderNames.IfNoneMatch]);
        }

        if (LenientOperations.WithLaterKey.Contains(operation))
        {
            headers = headers.Except([Headers.IdempotencyKey]);
        }

        _headers = [.. headers.Select(name => new OtherInput(name, $"the header '{name}'"))];
        _declared = new(() => new DeclaredInput(metadata));

        // An operation without a body takes only the object that its path names.
        // A message in the body must not delete its whole queue.
        _body = new(() => new ObjectSchema(
            _type, responses(), [.. ofPath().Select(ReturnedShape.Of), .. _type is null ? [] : _declared.Value.Shapes]));
        _report = (context, part, names) =>
        {
            IgnoredInputWarning.Add(context.Response, part, names);
            meter?.Add(operation, part, names.Count);
        };
    }

    /// <summary>Checks the input of all endpoints of a group. Call it last, so that the check precedes approvals and the routing to a region.</summary>
    public static RouteGroupBuilder ApplyTo(RouteGroupBuilder group)
    {
        var returned = new ConcurrentDictionary<(string Method, string Route), Type[]>();
        ((IEndpointConventionBuilder)group).Finally(endpoint =>
        {
            // A probe must not fail because of what a load balancer appends to it.
            if (endpoint is not RouteEndpointBuilder { RoutePattern.RawText: { } route } || route is Routes.Live or Routes.Ready or Routes.Serving)
            {
                return;
            }

            route = route.TrimEnd('/');
            var method = endpoint.Metadata.OfType<IHttpMethodMetadata>().First().HttpMethods[0];
            Type[] own = [.. endpoint.Metadata.OfType<IProducesResponseTypeMetadata>().Select(response => response.Type).OfType<Type>()];
            var parent = route.EndsWith('}') ? route : route[..Math.Max(0, route.LastIndexOf('/'))];
            returned[(method, route)] = Array.FindAll(own, type => type != typeof(Problem));
            var check = new InputCheck(
                endpoint,
                () => [.. own, .. HttpMethods.IsPut(method) ? returned.GetValueOrDefault((HttpMethods.Get, route), []) : []],
                () => returned.Where(each => each.Key.Route == route || each.Key.Route == parent)
                    .SelectMany(each => each.Value).Select(ObjectSchema.ItemTypeOf));
            var handler = endpoint.RequestDelegate!;
            endpoint.Metadata.Add(check);
            endpoint.RequestDelegate = context =>
            {
                check.CheckQuery(context);
                return handler(context);
            };
            if (endpoint.Metadata.OfType<EndpointProblems>().FirstOrDefault() is { } problems && !problems.Kinds.Contains(ApiProblems.InvalidArgument))
            {
                endpoint.Metadata.Add(new EndpointProblems([ApiProblems.InvalidArgument]));
            }
        });
        return group;
    }

    /// <summary>
    /// Checks a body that arrives through the hub, which cannot warn. It ignores only what the route accepts back.
    /// </summary>
    /// <typeparam name="T">The type of the route's body.</typeparam>
    public static void CheckStrictly<T>(EndpointDataSource routes, JsonElement body)
    {
        var check = routes.Endpoints.Select(endpoint => endpoint.Metadata.GetMetadata<InputCheck>())
            .First(each => each?._type == typeof(T))!;
        check.IgnoredIn(body, isLenient: false, context: null);
    }

    /// <summary>
    /// Ignores known members whose values a handler cannot use. An earlier release did not read them, so callers still send them.
    /// </summary>
    /// <param name="error">Thrown if the request prefers strict handling.</param>
    public static void Ignore(HttpContext context, InvalidArgumentException error, params string[] members)
    {
        if (PrefersStrict(context.Request))
        {
            throw error;
        }

        context.GetEndpoint()?.Metadata.GetMetadata<InputCheck>()?._report(context, InputPart.Body, members);
    }

    public bool AcceptsOnlyMember(ReadOnlySpan<byte> name) => _body.Value.IsLeaf(name);

    public bool AcceptsFlatObject(ReadOnlySpan<byte> json) => _body.Value.IsFlatObject(json);

    public void Check(HttpContext context, JsonElement body)
    {
        _revision?.Read(context, body);
        if (IgnoredIn(body, _isLenient, context) is { } ignored)
        {
            _report(context, InputPart.Body, ignored);
        }
    }

    private static bool PrefersStrict(HttpRequest request) => request.Headers["Prefer"]
        .SelectMany(header => (header ?? "").Split(','), (_, preference) => preference.Split(';')[0].Split('=', StringSplitOptions.TrimEntries))
        .FirstOrDefault(preference => preference[0].Equals("handling", StringComparison.OrdinalIgnoreCase)) is [_, var value]
        && value.Trim('"').Equals("strict", StringComparison.OrdinalIgnoreCase);

    private static InvalidArgumentException Reject(InputPart part, string path, string reason, string[] known)
    {
        var (field, noun) = (IgnoredInputWarning.Shorten(path), part == InputPart.Body ? "member" : "query parameter");
        var list = known.Length == 0 ? "none" : string.Join(", ", known);
        return new InvalidArgumentException(field, $"Unknown {noun} '{field}'. {reason} Known {noun}s: {list}.");
    }

    private void CheckQuery(HttpContext context)
    {
        if (!context.Request.QueryString.HasValue)
        {
            return;
        }

        List<string>? ignored = null;
        InputScope? scope = null;
        foreach (var (name, value) in context.Request.Query)
        {
            // The framework matches query parameters in any letter case.
            if (_parameters.Contains(name, StringComparer.OrdinalIgnoreCase) || name.Equals(RegionParameter, StringComparison.OrdinalIgnoreCase))
            {
                continue;
            }

            scope ??= new InputScope(_parameters, Selects: true)
            {
                Others = [.. _body.Value.Names.Select(member => new OtherInput(member, $"the body member '{member}'")), .. _headers],
                Nested = _body.Value.NestedNames,
            };

            // A list that is never paged returns all its items, which is what a client that pages through every list wants.
            // Such a client also sends the offset 0, which skips nothing.
            var isPaging = (name == PageQuery.LimitField && _body.Value.ResponseNames.Contains(nameof(Page<>.NextCursor)))
                || (name == PageQuery.OffsetField && value == "0" && HttpMethods.IsGet(context.Request.Method));
            var explained = isPaging ? null : InputRule.ExplainParameter(name, value.ToString(), scope, _declared.Value);
            explained ??= _isLenient || isPaging ? null : NotLenient;
            if ((explained ?? (PrefersStrict(context.Request) ? StrictReason : null)) is { } reason)
            {
                throw Reject(InputPart.Query, name, reason, _parameters);
            }

            (ignored ??= []).Add(name);
        }

        if (ignored is not null)
        {
            _report(context, InputPart.Query, ignored);
        }
    }

    /// <returns>The paths of the members that are ignored; null if there are none.</returns>
    /// <exception cref="InvalidArgumentException">A member is rejected.</exception>
    private List<string>? IgnoredIn(JsonElement body, bool isLenient, HttpContext? context)
    {
        List<UnknownMember>? unknown = null;
        _body.Value.FindUnknown(body, ref unknown);
        unknown?.RemoveAll(member => member.Parent.Length == 0 && _revision?.IsNamed(member.Name) == true);
        if (unknown is null)
        {
            return null;
        }

        var strictReason = context is not null && PrefersStrict(context.Request) ? StrictReason : null;
        OtherInput[] others = [.. _parameters.Select(each => new OtherInput(each, $"the query parameter '{each}'")), .. _headers];
        var seen = new HashSet<(ObjectSchema, ObjectVariant?, ulong, string, InputValue, bool, bool)>();
        foreach (var member in unknown)
        {
            var (variant, given) = member.Object;
            if (!seen.Add((member.Schema, variant, given, member.Name, member.Value, member.WasReturned,
                member.MarksOmittedContent)))
            {
                continue;
            }

            var explained = InputRule.ExplainMember(member, others, _declared.Value) ?? strictReason;
            explained ??= isLenient || _declared.Value.AcceptsBack(member.Name) ? null : NotLenient;
            if (explained is { } reason)
            {
                throw Reject(InputPart.Body, member.Parent + member.Name, reason, variant?.Names ?? member.Schema.Names);
            }

            if (seen.Count > MaxUnknownNames)
            {
                throw new InvalidArgumentException("body", $"The body has more than {MaxUnknownNames} different unknown members.");
            }
        }

        unknown.RemoveAll(member => member.WasReturned && member.Schema.ReadBackNames.Contains(member.Name));
        return unknown is [] ? null : unknown.ConvertAll(member => member.Parent + member.Name);
    }
}
