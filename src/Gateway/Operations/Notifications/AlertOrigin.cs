using Microsoft.Extensions.Options;
using Quorate.Server.Platform;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Gateway.Operations.Notifications;

/// <summary>Identifies the deployment that raises alerts, and links to the runbook and the incidents in its console.</summary>
internal sealed class AlertOrigin(IOptions<GatewayOptions> options, IConfiguration configuration, IServiceProvider services)
{
    private readonly string _configuredUrl = GatewaySettings.AlertsConsoleUrl.Read(configuration);
    private readonly string _pathBase = GatewaySettings.PathBase.Read(configuration);

    public string Environment => options.Value.EnvironmentName;

    /// <param name="request">Supplies the console's address if none is configured. Null for a notification.</param>
    /// <returns>Null for a custom rule.</returns>
    public string? RunbookOf(string kind, HttpRequest? request = null) => kind == ProblemKinds.Custom ? null : UrlOf($"{Routes.Runbook}#{kind}", request);

    public string? IncidentUrlOf(string id, HttpRequest? request = null) => UrlOf(Routes.IncidentPage(id), request);

    public string? UrlOf(string path, HttpRequest? request = null)
    {
        var console = _configuredUrl.Length > 0 ? _configuredUrl
            : request is not null ? $"{request.Scheme}://{request.Host}{request.PathBase}"
            : options.Value.AllowedOrigins is [var first, ..] ? first + _pathBase
            : services.GetService<OwnAddress>()?.Known is { } own ? own.GetLeftPart(UriPartial.Authority) + _pathBase
            : null;
        return console is null ? null : console.TrimEnd('/') + path;
    }
}
