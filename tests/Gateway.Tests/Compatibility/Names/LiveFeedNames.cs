using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Quorate.Server.Platform.Live;

namespace Quorate.Gateway.Tests.Compatibility.Names;

/// <summary>The hubs and topics that a running gateway serves, and the JSON members of their messages as the hub serializes them.</summary>
internal sealed class LiveFeedNames(IServiceProvider services)
{
    private readonly JsonSerializerOptions _json =
        WithResolver(services.GetRequiredService<IOptions<JsonHubProtocolOptions>>().Value.PayloadSerializerOptions);

    public IEnumerable<string> Hub() =>
    [
        .. from endpoint in services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
           let hub = endpoint.Metadata.GetMetadata<HubMetadata>()?.HubType
           where hub?.Assembly == typeof(LiveHub).Assembly && endpoint.Metadata.GetMetadata<NegotiateMetadata>() is null
           from method in hub!.GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
           where method.GetBaseDefinition() == method
           from name in Names(method)
           select $"{endpoint.RoutePattern.RawText} {name}",
        .. typeof(LiveKinds).GetFields().Select(kind => $"kind {kind.GetRawConstantValue()}"),
        .. Members("missed payload", typeof(Missed), []),
    ];

    public IEnumerable<string> Payloads() => PayloadTypes().SelectMany(payload => Members($"{payload.Name} payload", payload.Type, []));

    /// <summary>The name of a topic with a parameter ends in an asterisk.</summary>
    public List<(string Name, Type Type)> PayloadTypes()
    {
        var feed = services.GetRequiredService<ChangeFeed>();
        var names = Topics.All.Union(services.GetServices<ITopic>().Select(topic => topic.Name));
        var payloads = names.Select(feed.Find).OfType<ITopic>().Select(topic => (topic.Name, Type: topic.Snapshot().Payload.GetType())).ToList();
        foreach (var family in services.GetServices<ITopicFamily>())
        {
            var parameter = family.Prefix is Topics.Overview or Topics.Incidents or Topics.OpenIncidents ? "" : "orders";
            payloads.AddRange(family.Prefix == Topics.SystemRows ? SystemRows(family) : [(family.Prefix + "*", PayloadOf(family, parameter))]);
        }

        return payloads;
    }

    private static JsonSerializerOptions WithResolver(JsonSerializerOptions options) =>
        new(options) { TypeInfoResolver = options.TypeInfoResolver ?? new DefaultJsonTypeInfoResolver() };

    private static Type PayloadOf(ITopicFamily family, string parameter)
    {
        Assert.True(family.Accepts(parameter), $"There is no topic {family.Prefix}{parameter}.");
        var topic = family.Open(family.Prefix + parameter, parameter);
        using var subscription = topic as IDisposable;
        return topic.Snapshot().Payload.GetType();
    }

    private static IEnumerable<(string Name, Type Type)> SystemRows(ITopicFamily family) =>
        SystemFacets.All.Select(facet => (family.Prefix + facet, PayloadOf(family, facet)));

    private IEnumerable<string> Names(MethodInfo method)
    {
        var name = method.GetCustomAttribute<HubMethodNameAttribute>()?.Name ?? method.Name;
        var arguments = method.GetParameters().Where(parameter => parameter.ParameterType != typeof(CancellationToken));
        var result = method.ReturnType.BaseType == typeof(Task) ? method.ReturnType.GenericTypeArguments[0] : method.ReturnType;
        return arguments.SelectMany(argument => Members($"{name} argument{argument.Position + 1}", argument.ParameterType, []))
            .Concat(Members($"{name} result", result, []));
    }

    /// <summary>A line for each JSON path that ends in a value, with the JSON type of the value.</summary>
    private IEnumerable<string> Members(string path, Type type, Type[] parents)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        var info = _json.GetTypeInfo(type);
        return info.Kind switch
        {
            _ when parents.Contains(type) => [$"{path} object"],

            // All lists share one record, but no topic sets this member of the audit log.
            _ when type == typeof(AuditEnd) => [],
            JsonTypeInfoKind.Object => info.Properties.Where(member => member.Get is not null)
                .SelectMany(member => Members($"{path}.{member.Name}", member.PropertyType, [.. parents, type])),
            JsonTypeInfoKind.Enumerable => Members($"{path}[]", info.ElementType!, parents),
            JsonTypeInfoKind.Dictionary => Members($"{path}.*", info.ElementType!, parents),
            _ when type == typeof(bool) => [$"{path} boolean"],
            _ when type.IsPrimitive || type == typeof(decimal) => [$"{path} number"],
            _ when type == typeof(JsonElement) || type == typeof(object) => [$"{path} any"],
            _ => [$"{path} string"],
        };
    }
}
