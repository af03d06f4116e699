using System.Net;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Options;

namespace Quorate.Gateway.Hosting;

/// <summary>
/// Where the server listens: on this machine alone, unless callers sign in and what they say is encrypted on its way. Judged is what the server is about to bind, from
/// wherever it was configured: to the server <c>*</c>, <c>+</c> and every name but localhost mean all addresses of the machine.
/// </summary>
internal static class Listeners
{
    public const string UrlsKey = "urls";
    public const string Http2UrlsKey = "Gateway:Http2Urls";

    private const string DefaultUrl = "http://localhost:5080";

    public static void AddListeners(this WebApplicationBuilder builder)
    {
        var urls = Split(builder.Configuration[UrlsKey] is { Length: > 0 } configured ? configured : DefaultUrl);
        if (!urls.Any(OwnAddress.Suits))
        {
            // The console asks the API from within, where a certificate is for another name, and no other host is answered.
            urls = [.. urls, "http://127.0.0.1:0"];
        }

        var http2 = Split(builder.Configuration[Http2UrlsKey]);
        var connections = new BoundedConnections();
        var errors = new List<string>();
        var tls = Secrets.ReadTls(builder.Configuration, "Gateway:Tls", errors);
        if (errors.Count > 0)
        {
            throw new StartupException(errors);
        }

        builder.Services.AddSingleton(connections).AddSingleton<IStartupFilter>(connections);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;

            // Each answer has another ETag, and HTTP/2's table of headers would be searched and turned over for each.
            kestrel.AllowResponseHeaderCompression = false;
            kestrel.ConfigureEndpointDefaults(listen =>
            {
                Judge(listen, builder.Configuration);
                connections.Bound(listen);
            });

            if (tls is not null)
            {
                kestrel.ConfigureHttpsDefaults(https =>
                {
                    https.ServerCertificateSelector = (_, _) => tls.Certificate.TargetCertificate;
                    https.OnAuthenticate = (_, ssl) => (ssl.ServerCertificateSelectionCallback, ssl.ServerCertificateContext) = (null, tls.Certificate);
                });
            }

            // Naming one listener here replaces the configured addresses, so all are named.
            Bind(kestrel, http2.Length > 0 ? urls : [], _ => { });
            Bind(kestrel, http2, listen => listen.Protocols = HttpProtocols.Http2);
        });
        builder.WebHost.UseUrls(urls);
    }

    /// <summary>Judges all listeners before anything is started. What is configured anew while the server runs is judged by the server.</summary>
    /// <exception cref="StartupException">One can be reached from other machines.</exception>
    public static void Check(IServiceProvider services)
    {
        var kestrel = services.GetRequiredService<IOptions<KestrelServerOptions>>().Value;
        kestrel.ConfigurationLoader?.Load();
        if (!services.GetRequiredService<IConfiguration>().GetSection("Kestrel:Endpoints").GetChildren().Any())
        {
            // Endpoints take the place of addresses, which are otherwise bound one after the other.
            var trial = new KestrelServerOptions();
            trial.ConfigureEndpointDefaults(listen => Judge(listen, services.GetRequiredService<IConfiguration>()));
            Bind(trial, Split(services.GetRequiredService<IConfiguration>()[UrlsKey]), _ => { });
        }
    }

    /// <summary>Whether other machines reach the server, by themselves or through a proxy.</summary>
    public static bool ServeOthers(IConfiguration configuration) => GatewayConfiguration.IsBehindProxy(configuration) || !UrlsOf(configuration).All(IsLoopback);

    public static string[] Split(string? urls) => (urls ?? "").Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static void Bind(KestrelServerOptions kestrel, IEnumerable<string> urls, Action<ListenOptions> configure)
    {
        foreach (var address in urls.Select(BindingAddress.Parse))
        {
            if (IPAddress.TryParse(address.Host, out var ip))
            {
                kestrel.Listen(ip, address.Port, configure);
            }
            else if (address.Host.Equals("localhost", StringComparison.OrdinalIgnoreCase))
            {
                kestrel.ListenLocalhost(address.Port, configure);
            }
            else
            {
                kestrel.ListenAnyIP(address.Port, configure);
            }
        }
    }

    /// <exception cref="StartupException">Others reach the address, and something is missing that keeps them from harm.</exception>
    private static void Judge(ListenOptions listen, IConfiguration configuration)
    {
        var isProxied = GatewayConfiguration.IsBehindProxy(configuration);
        if (!isProxied && listen.IPEndPoint is { } address && IPAddress.IsLoopback(address.Address))
        {
            return;
        }

        var isOpen = UrlsOf(configuration).Any(url => !url.StartsWith("https://", StringComparison.OrdinalIgnoreCase) && !IsLoopback(url));
        string[] missing =
        [
            .. GatewayConfiguration.AsksWhoItIs(configuration) ? (string[])[] : ["sign-in (Auth:Mode=Tokens)"],
            .. isOpen && !isProxied ? (string[])["encryption (https with Gateway:Tls, or Gateway:BehindProxy=true where a proxy does it)"] : [],
            .. GatewayConfiguration.FaultInjectionEnabled(configuration) ? (string[])["no fault injection (FaultInjection:Enabled=false)"] : [],
        ];
        if (missing.Length > 0)
        {
            throw new StartupException($"{listen} can be reached from other machines, which needs {string.Join(", ", missing)}. Otherwise listen on localhost, 127.0.0.1 or [::1], without a proxy.");
        }
    }

    private static IEnumerable<string> UrlsOf(IConfiguration configuration) =>
        [.. Split(configuration[UrlsKey]), .. Split(configuration[Http2UrlsKey]), .. configuration.GetSection("Kestrel:Endpoints").GetChildren().SelectMany(endpoint => Split(endpoint["Url"]))];

    private static bool IsLoopback(string url) => BindingAddress.Parse(url).Host is var host && (host == "localhost" || (IPAddress.TryParse(host.Trim('[', ']'), out var ip) && IPAddress.IsLoopback(ip)));
}
