namespace Quorate.Server.Platform.Api;

/// <summary>Returned objects that a caller can send to an operation, in addition to those of its own path.</summary>
internal sealed record AcceptedBack(Type[] Types);

internal static class AcceptedBackExtensions
{
    /// <inheritdoc cref="AcceptedBack"/>
    public static T AcceptsBack<T>(this T route, params Type[] types)
        where T : IEndpointConventionBuilder => route.WithMetadata(new AcceptedBack(types));
}
