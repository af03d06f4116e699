using System.Net;

namespace Quorate.EndToEnd.Deployment;

/// <summary>A real Traefik on loopback that sends each request to the next gateway.</summary>
internal sealed class Traefik(int port) : LocalServer(
    "traefik", port, [$"--entryPoints.web.address=127.0.0.1:{port}", "--providers.file.filename=routes.yaml", "--global.checkNewVersion=false"])
{
    public Uri Url => new($"http://127.0.0.1:{Port}");

    /// <summary>The same port, with Traefik's self-signed certificate.</summary>
    public Uri SecureUrl => new($"https://127.0.0.1:{Port}");

    public static async Task<Traefik> StartAsync(IEnumerable<Gateway> gateways, bool hasWebSockets = true, bool hasAffinity = false)
    {
        var traefik = new Traefik(FreePort.Next());
        var route = $"rule: PathPrefix(`/`), service: gateways, middlewares: [retry{(hasWebSockets ? "" : ", no-upgrade")}]";
        await File.WriteAllTextAsync(Path.Combine(traefik.Folder, "routes.yaml"), $$"""
            http:
              routers:
                plain: { {{route}} }
                secure: { {{route}}, tls: {} }
              middlewares:
                retry: { retry: { attempts: 8 } }
                no-upgrade: { headers: { customRequestHeaders: { Upgrade: "" } } }
              services:
                gateways:
                  loadBalancer:
                    servers: [{{string.Join(", ", gateways.Select(gateway => $"url: 'http://{gateway.Address.Authority}'"))}}]
                    {{(hasAffinity ? "sticky: { cookie: { name: gateway } }" : "")}}
            """);
        await traefik.StartAgainAsync();
        using var http = new HttpClient { BaseAddress = traefik.Url };
        await Deadlines.EventuallyAsync(
            async () => (await http.GetAsync(Routes.Live)).StatusCode == HttpStatusCode.OK, "Traefik has read its routes");
        return traefik;
    }
}
