namespace Quorate.Server.Platform.Api;

internal sealed record TagDescription(string Name, string Text);

internal static class TagExtensions
{
    /// <summary>Sets the OpenAPI tag and describes it. Other routes with the same tag call <c>WithTags</c>.</summary>
    public static T WithTag<T>(this T routes, string name, string description)
        where T : IEndpointConventionBuilder => routes.WithTags(name).WithMetadata(new TagDescription(name, description));
}
