using System.Net;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Options;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// Where the server listens: on this machine alone, unless callers sign in and what they say is encrypted on its way. Judged is what the server is about to bind, from
/// wherever it was configured: to the server <c>*</c>, <c>+</c> and every name but localhost mean all addresses of the machine.
/// </summary>
internal static class Listeners
{
    public const string UrlsKey = "urls";
    public const string Http2UrlsKey = "Gateway:Http2Urls";
    public const string TlsKey = "Gateway:Tls";
    public const string EndpointsKey = "Kestrel:Endpoints";

    /// <summary>The console asks the API from within, where a certificate is for another name, and no other host is answered.</summary>
    private const string OwnUrl = "http://127.0.0.1:0";

    public static void AddListeners(this WebApplicationBuilder builder)
    {
        var urls = GatewaySettings.Urls.Read(builder.Configuration);
        urls = urls.Any(OwnAddress.Suits) ? urls : [.. urls, OwnUrl];
        var http2 = GatewaySettings.Http2Urls.Read(builder.Configuration);
        var connections = new BoundedConnections();
        var errors = new List<string>();
        var tls = Secrets.ReadTls(builder.Configuration, TlsKey, errors);
        if (errors.Count > 0)
        {
            throw new StartupException(errors);
        }

        connections.AddTo(builder.Services);
        builder.Services.AddSingleton<IStartupFilter, RequestHeadLimits>();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            // Where others reach it without a proxy, it is judged, and one for development does not count.
            var unjudged = UrlsOf(builder.Configuration).Where(url => IsLoopback(url) || GatewayConfiguration.IsBehindProxy(builder.Configuration));
            if (unjudged.Any(IsHttps) && !HasCertificate(builder.Configuration) && !HasCertificateForDevelopment(kestrel.ApplicationServices))
            {
                throw new StartupException($"https requires a certificate: set {TlsKey} to its directory.");
            }

            kestrel.AddServerHeader = false;
            RequestHeadLimits.Raise(kestrel.Limits);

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

            // Naming one listener here replaces the configured addresses, so all are named. Endpoints replace them too.
            var endpoints = EndpointsOf(builder.Configuration).ToList();
            Bind(kestrel, http2.Length > 0 ? urls : endpoints.Count > 0 && !endpoints.Any(OwnAddress.Suits) ? [OwnUrl] : [], Encrypt);
            Bind(kestrel, http2, (listen, address) =>
            {
                listen.Protocols = HttpProtocols.Http2;
                Encrypt(listen, address);
            });
        });
        builder.WebHost.UseUrls(urls);
    }

    /// <summary>Judges all listeners before anything is started. What is configured anew while the server runs is judged by the server.</summary>
    /// <exception cref="StartupException">One can be reached from other machines, or lacks a certificate.</exception>
    public static void Check(IServiceProvider services)
    {
        var configuration = services.GetRequiredService<IConfiguration>();
        var kestrel = services.GetRequiredService<IOptions<KestrelServerOptions>>().Value;
        try
        {
            kestrel.ConfigurationLoader?.Load();
        }
        catch (Exception error) when (error is InvalidOperationException or IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new StartupException($"Kestrel: {error.Message.ReplaceLineEndings(" ")}");
        }

        if (!EndpointsOf(configuration).Any())
        {
            // Endpoints take the place of addresses, which are otherwise bound one after the other.
            var trial = new KestrelServerOptions();
            trial.ConfigureEndpointDefaults(listen => Judge(listen, configuration));
            Bind(trial, Split(configuration[UrlsKey]), (_, _) => { });
        }
    }

    /// <summary>Whether other machines reach the server, by themselves or through a proxy.</summary>
    public static bool ServeOthers(IConfiguration configuration) => GatewayConfiguration.IsBehindProxy(configuration) || !UrlsOf(configuration).All(IsLoopback);

    public static string[] Split(string? urls) => (urls ?? "").Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static void Bind(KestrelServerOptions kestrel, IEnumerable<string> urls, Action<ListenOptions, BindingAddress> configure)
    {
        foreach (var address in urls.Select(BindingAddress.Parse))
        {
            if (IPAddress.TryParse(address.Host, out var ip))
            {
                kestrel.Listen(ip, address.Port, listen => configure(listen, address));
            }
            else if (address.Host.Equals("localhost", StringComparison.OrdinalIgnoreCase))
            {
                kestrel.ListenLocalhost(address.Port, listen => configure(listen, address));
            }
            else
            {
                kestrel.ListenAnyIP(address.Port, listen => configure(listen, address));
            }
        }
    }

    /// <summary>A listener that is named in code knows nothing of its address's scheme.</summary>
    private static void Encrypt(ListenOptions listen, BindingAddress address)
    {
        if (address.Scheme.Equals(Uri.UriSchemeHttps, StringComparison.OrdinalIgnoreCase))
        {
            listen.UseHttps();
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

        var isOpen = UrlsOf(configuration).Any(url => !IsLoopback(url) && !(IsHttps(url) && HasCertificate(configuration)));
        string[] missing =
        [
            .. GatewayConfiguration.AsksWhoItIs(configuration) ? (string[])[] : ["sign-in (Auth:Mode=Tokens)"],
            .. isOpen && !isProxied ? (string[])["encryption (https with Gateway:Tls, or Gateway:BehindProxy=true if a proxy terminates TLS)"] : [],
            .. GatewayConfiguration.FaultInjectionEnabled(configuration) ? (string[])["no fault injection (FaultInjection:Enabled=false)"] : [],
        ];
        if (missing.Length > 0)
        {
            throw new StartupException($"{listen} is reachable from other machines, which requires {string.Join(", ", missing)}. "
                + $"Otherwise listen on localhost, 127.0.0.1 or [::1], without a proxy.");
        }
    }

    /// <summary>Without one the server would show the machine's certificate for development, if there is any.</summary>
    private static bool HasCertificate(IConfiguration configuration) =>
        configuration[TlsKey] is { Length: > 0 } || configuration.GetSection("Kestrel").AsEnumerable().Any(setting => setting.Key.Contains(":Certificate", StringComparison.OrdinalIgnoreCase));

    private static bool HasCertificateForDevelopment(IServiceProvider services)
    {
        try
        {
            new KestrelServerOptions { ApplicationServices = services }.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps());
            return true;
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    private static IEnumerable<string> UrlsOf(IConfiguration configuration) =>
        [.. Split(configuration[UrlsKey]), .. GatewaySettings.Http2Urls.Read(configuration), .. EndpointsOf(configuration)];

    private static IEnumerable<string> EndpointsOf(IConfiguration configuration) => configuration.GetSection(EndpointsKey).GetChildren().SelectMany(endpoint => Split(endpoint["Url"]));

    private static bool IsHttps(string url) => url.StartsWith("https://", StringComparison.OrdinalIgnoreCase);

    private static bool IsLoopback(string url) => BindingAddress.Parse(url).Host is var host && (host == "localhost" || (IPAddress.TryParse(host, out var ip) && IPAddress.IsLoopback(ip)));
}
