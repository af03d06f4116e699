namespace Quorate.Gateway.Hosting;

/// <summary>Web pages that may use the gateway beside its own, by their origin: <c>Gateway:AllowedOrigins</c>.</summary>
internal static class AllowedOrigins
{
    private const string Key = "Gateway:AllowedOrigins";

    /// <param name="errors">Gets a sentence for everything that is no origin.</param>
    /// <returns>As browsers write them: scheme, host, and the port where it is not the usual one.</returns>
    public static string[] Read(IConfiguration configuration, List<string> errors)
    {
        var section = configuration.GetSection(Key);
        var origins = new List<string>();
        foreach (var text in section.Value?.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) ?? section.GetChildren().Select(child => child.Value))
        {
            if (Uri.TryCreate(text, UriKind.Absolute, out var origin)
                && origin is { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "", Fragment: "", Host: not ("*" or "+") })
            {
                origins.Add(origin.GetLeftPart(UriPartial.Authority));
            }
            else
            {
                errors.Add($"{Key} must be http:// or https:// with a host and perhaps a port, separated by commas, but has '{text}'.");
            }
        }

        return [.. origins];
    }
}
