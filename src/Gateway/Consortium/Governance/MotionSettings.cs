using System.Buffers;
using System.Runtime.InteropServices;
using Quorate.Server.Platform.Api.Input;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>
/// A motion for an existing link or policy keeps the settings that its body omits. The bound request cannot tell an
/// omitted member from null, which resets a setting, so the body is kept as JSON too.
/// </summary>
internal sealed class MotionSettings(JsonElement body)
{
    public static RouteHandlerBuilder KeepBody(RouteHandlerBuilder route)
    {
        route.Finally(endpoint =>
        {
            var handler = endpoint.RequestDelegate!;
            endpoint.RequestDelegate = async context =>
            {
                var json = await JsonBody.ParseAsync(context, (in bytes) => JsonElement.Parse(bytes.ToArray()));
                context.Features.Set(new MotionSettings(json));
                OptionalBody.Replace(context, JsonMarshal.GetRawUtf8Value(json).ToArray());
                await handler(context);
            };
        });
        return route;
    }

    /// <summary>Adds the stored settings. Members that send the same change then propose the same bytes.</summary>
    public MotionRequest Complete(MotionRequest request, ClusterState state)
    {
        if (request.OpenLink is { Name: not null } link && state.ClusterLinks.Get(link.Name)?.Settings is { } stored)
        {
            var given = NamesIn(nameof(request.OpenLink));
            request = request with
            {
                OpenLink = link with
                {
                    SourceQueue = given.Contains(nameof(link.SourceQueue)) ? link.SourceQueue : stored.Source,
                    TargetQueue = given.Contains(nameof(link.TargetQueue)) ? link.TargetQueue : stored.Target,
                    TimeoutMs = given.Contains(nameof(link.TimeoutMs)) ? link.TimeoutMs : stored.TimeoutMs,
                    TrustMs = given.Contains(nameof(link.TrustMs)) ? link.TrustMs : stored.TrustMs,
                    CreditLimit = given.Contains(nameof(link.CreditLimit)) ? link.CreditLimit : stored.CreditLimit,
                },
            };
        }

        if (request.SetPolicy is { } policy && !NamesIn(nameof(request.SetPolicy)).Contains(nameof(policy.Required)))
        {
            var known = state.Consortium.Policies
                .FirstOrDefault(each => each.Area == policy.Area && each.Prefix == policy.Prefix);
            request = request with { SetPolicy = policy with { Required = known?.Required ?? policy.Required } };
        }

        return request;
    }

    /// <summary>The binder ignores letter case.</summary>
    private HashSet<string> NamesIn(string change) => body.EnumerateObject()
        .Where(member => ObjectSchema.Decode(member).Equals(change, StringComparison.OrdinalIgnoreCase))
        .Where(member => member.Value.ValueKind == JsonValueKind.Object)
        .SelectMany(member => member.Value.EnumerateObject().Select(ObjectSchema.Decode))
        .ToHashSet(StringComparer.OrdinalIgnoreCase);
}
