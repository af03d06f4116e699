using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.Net.Http.Headers;
using Microsoft.OpenApi;
using Quorate.Gateway.Api.OpenApi;
using Quorate.Gateway.Http;

namespace Quorate.Gateway.Api.Input;

/// <summary>
/// Checks the names in the query and the body of one operation before its handler runs, whichever reader the handler uses. An unknown name is rejected if it
/// is a near miss or the caller prefers strict handling. Otherwise it is ignored and reported.
/// </summary>
internal sealed class InputCheck : IJsonBodyCheck
{
    /// <summary>Bounds the time spent on comparing names. Equal names in the items of a list count once.</summary>
    public const int MaxUnknownNames = 10_000;

    /// <summary>Clients add this parameter to every request, including those whose result is the same in all regions.</summary>
    private const string RegionParameter = "region";

    private const string StrictReason = "The request prefers strict handling.";

    /// <summary>Headers that make a write conditional or safe to retry. Callers often send them as members instead.</summary>
    private static readonly string[] WriteHeaderNames = [HeaderNames.IfMatch, HeaderNames.IfNoneMatch, Headers.Fencing, Headers.IdempotencyKey];

    private readonly string[] _parameters;
    private readonly OtherInput[] _headers;
    private readonly Lazy<ObjectSchema> _body;
    private readonly Action<HttpContext, InputPart, IReadOnlyList<string>> _report;

    /// <param name="responses">The responses that a caller may write back. Called at the first request, when all routes are known.</param>
    private InputCheck(EndpointBuilder endpoint, Func<Type[]> responses)
    {
        var docs = endpoint.Metadata.OfType<ParameterDoc>().ToLookup(doc => doc.In, doc => doc.Name);
        var type = endpoint.Metadata.OfType<IAcceptsMetadata>().LastOrDefault(body => body.ContentTypes.Contains(Answer.Json))?.RequestType;
        var operation = endpoint.Metadata.OfType<IEndpointNameMetadata>().LastOrDefault()?.EndpointName ?? "";
        var meter = endpoint.ApplicationServices.GetService<IgnoredInputMeter>();
        _parameters = [.. docs[ParameterLocation.Query]];
        _headers = [.. docs[ParameterLocation.Header].Intersect(WriteHeaderNames).Select(name => new OtherInput(name, $"the header '{name}'"))];
        _body = new(() => new ObjectSchema(type, responses()));
        _report = (context, part, names) =>
        {
            IgnoredInputWarning.Add(context.Response, part, names);
            meter?.Add(operation, part, names.Count);
        };
    }

    /// <summary>Checks the input of all endpoints of a group. Call it last, so that the check precedes approvals and the routing to a region.</summary>
    public static RouteGroupBuilder ApplyTo(RouteGroupBuilder group)
    {
        var reads = new ConcurrentDictionary<string, Type[]>();
        ((IEndpointConventionBuilder)group).Finally(endpoint =>
        {
            // A probe must not fail because of what a load balancer appends to it.
            if (endpoint is not RouteEndpointBuilder { RoutePattern.RawText: { } route } || route is Routes.Live or Routes.Ready or Routes.Serving)
            {
                return;
            }

            var method = endpoint.Metadata.OfType<IHttpMethodMetadata>().First().HttpMethods[0];
            Type[] own = [.. endpoint.Metadata.OfType<IProducesResponseTypeMetadata>().Select(response => response.Type).OfType<Type>()];
            if (HttpMethods.IsGet(method))
            {
                reads[route] = own;
            }

            var check = new InputCheck(endpoint, () => [.. own, .. HttpMethods.IsPut(method) ? reads.GetValueOrDefault(route, []) : []]);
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

    public bool AcceptsOnlyMember(ReadOnlySpan<byte> name) => _body.Value.IsLeaf(name);

    public bool AcceptsFlatObject(ReadOnlySpan<byte> json) => _body.Value.IsFlatObject(json);

    public void Check(HttpContext context, JsonElement body)
    {
        List<UnknownMember>? unknown = null;
        _body.Value.FindUnknown(body, ref unknown);
        if (unknown is not null)
        {
            RejectOrReport(context, unknown);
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

            // A bare '?dryRun' is a flag, whereas a bare '?prefix=' narrows nothing.
            var isSet = value == "" ? NearMisses.IsPreview(name) : value != "false";

            // A list that is never paged returns all its items, which is what a client that pages through every list wants.
            var isPaging = name == PageQuery.LimitField && _body.Value.ResponseNames.Contains(nameof(Page<>.NextCursor));
            if (((isPaging ? null : NearMisses.Explain(name, isSet, scope)) ?? (PrefersStrict(context.Request) ? StrictReason : null)) is { } reason)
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

    private void RejectOrReport(HttpContext context, List<UnknownMember> unknown)
    {
        var strictReason = PrefersStrict(context.Request) ? StrictReason : null;
        var seen = new HashSet<(ObjectSchema, ObjectVariant?, string, bool)>();
        foreach (var member in unknown)
        {
            var isSet = member.Value.ValueKind is not (JsonValueKind.Null or JsonValueKind.False);
            if (seen.Add((member.Schema, member.Variant, member.Name, isSet)) && (Explain(member, isSet) ?? strictReason) is { } reason)
            {
                throw Reject(InputPart.Body, member.Parent + member.Name, reason, member.Variant?.Names ?? member.Schema.Names);
            }

            if (seen.Count > MaxUnknownNames)
            {
                throw new InvalidArgumentException("body", $"The body has more than {MaxUnknownNames} different unknown members.");
            }
        }

        _report(context, InputPart.Body, unknown.ConvertAll(member => member.Parent + member.Name));
    }

    private string? Explain(UnknownMember member, bool isSet)
    {
        var (name, schema) = (member.Name, member.Schema);
        if (schema.ResponseNames.Contains(name) && !(isSet && NearMisses.IsPreview(name)))
        {
            return null;
        }

        if (member.Variant is not { } variant)
        {
            var others = member.Parent.Length > 0 ? [] : _parameters.Select(each => new OtherInput(each, $"the query parameter '{each}'")).Concat(_headers);
            return NearMisses.Explain(name, isSet, new InputScope(schema.Names, schema.Selects) { Others = [.. others], Nested = schema.NestedNames });
        }

        // The misspelled member may be the one that selects the variant, as 'colection' would.
        var own = NearMisses.Explain(name, isSet, new InputScope(variant.Names, Selects: false));
        var all = new InputScope(schema.Names, Selects: false) { Nested = schema.NestedNames };
        return !schema.Names.Contains(name) ? own ?? NearMisses.Explain(name, isSet, all)
            : variant.Tolerates(name) ? own
            : NearMisses.Unsupported;
    }
}
