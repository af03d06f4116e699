namespace Quorate.Contracts;

/// <summary>Paths of the public REST API, version 1, and of the live hub. Names and keys are URL-encoded path segments. Those of a feature stand with what it sends and answers.</summary>
public static partial class Routes
{
    public const string Live = "/healthz/live";
    public const string Ready = "/healthz/ready";
    public const string Serving = "/healthz/serving";
    public const string Metrics = "/metrics";
    public const string OpenApi = "/openapi/v1.json";
    public const string Hub = "/hubs/live";
    public const string Api = "/api/v1";

    /// <summary>Encodes one path segment; every character that is not unreserved is escaped, <c>/</c> included.</summary>
    /// <remarks>
    /// A URL cannot carry <c>.</c>, <c>..</c> or NUL. Such names can no longer be created, but earlier releases stored them. They are encoded twice, after
    /// <c>%FF</c>, which is not UTF-8 and so starts no other name.
    /// </remarks>
    public static string Segment(string value) => value is "." or ".." || value.Contains('\0', StringComparison.Ordinal)
        ? "%FF" + Uri.EscapeDataString(Uri.EscapeDataString(value))
        : Uri.EscapeDataString(value);

    /// <summary>The URL of a route at a gateway. The gateway's URL may have a path, as in <c>https://example.org/quorate</c>.</summary>
    /// <param name="route">Begins with a slash, and may have a query.</param>
    public static Uri At(Uri gateway, string route) => new(gateway, BasePathOf(gateway) + route);

    /// <summary>The sub-path of a gateway's URL, without a trailing slash. It is empty at the root, and for a URL that points at the API itself.</summary>
    public static string BasePathOf(Uri gateway) => gateway.AbsolutePath.TrimEnd('/') is var path && path is not ("/api" or Api) ? path : "";
}

/// <summary>Marks a member of a body that names a thing. The thing has a URL too, so the client refuses an empty name.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class NameAttribute : Attribute;
