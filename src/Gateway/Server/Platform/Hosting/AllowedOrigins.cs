using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Server.Platform.Hosting;

/// <summary>Web pages that may use the gateway beside its own, by their origin: <c>Gateway:AllowedOrigins</c>.</summary>
internal static class AllowedOrigins
{
    /// <param name="errors">Gets a sentence for everything that is no origin.</param>
    /// <returns>As browsers write them: scheme, host, and the port where it is not the usual one.</returns>
    public static string[] Read(IConfiguration configuration, List<string> errors) =>
        Array.ConvertAll(GatewaySettings.Origins.Read(configuration, errors), origin => new Uri(origin).GetLeftPart(UriPartial.Authority));
}
