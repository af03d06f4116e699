using System.Net;
using System.Net.Sockets;

namespace Quorate.EndToEnd.Deployment;

/// <summary>Compose starts the proxy before the gateways, so it learns their addresses from DNS while it runs.</summary>
[Trait("Category", "Extended")]
public sealed class HAProxyTests
{
    [ServerFact("haproxy", "curl")]
    public async Task Console_ofGatewaysWithoutAQuorum_isServedWhenNamesResolveAtRunTime()
    {
        using var directory = new TempDirectory();
        var (secrets, port, proxyPort) = (Path.Combine(directory.Path, "secrets"), FreePort.Next(), FreePort.Next());
        var node = Path.ChangeExtension(Paths.NodeAssembly, null);
        await LocalServer.RunAsync("sh", Path.Combine(Paths.Repository, "deploy/compose/prepare.sh"), secrets, node, "unused:1");
        await using var gateway = GatewayProcess.Start(
            directory.Path, $"--urls=https://127.0.0.1:{port}", $"--members=n1=127.0.0.1:{FreePort.Next()}", $"--Gateway:Tls={secrets}/gateway",
            "--Gateway:BehindProxy=true", "--Archive:Enabled=false");
        using var dns = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        _ = StubDnsAsync(dns);

        // The shipped file, with the stub as its only resolver. The added header names the last backend.
        var shipped = await File.ReadAllTextAsync(Path.Combine(Paths.Repository, "deploy/compose/haproxy.cfg"));
        await using var proxy = new LocalServer("env", proxyPort,
        [
            $"LISTEN=127.0.0.1:{proxyPort}", $"SECRETS={secrets}/localhost", $"GATEWAY1=gateway1:{port}", $"GATEWAY2=gateway2:{port}",
            "haproxy", "-db", "-f", "haproxy.cfg",
        ]);
        await File.WriteAllTextAsync(
            Path.Combine(proxy.Folder, "haproxy.cfg"),
            shipped.Replace("parse-resolv-conf", $"nameserver stub {dns.Client.LocalEndPoint}").Replace("libc,none", "none")
                + "    http-response set-header Server %b\n");
        await proxy.StartAgainAsync();

        await Deadlines.EventuallyAsync(
            async () => (await LocalServer.RunAsync(
                "curl", "-s", "--noproxy", "*", "--cacert", $"{secrets}/ca.crt", "-o", "/dev/null", "-w", "%{http_code} %header{server}",
                $"https://localhost:{proxyPort}{Routes.SignIn}")).StartsWith("200 live", StringComparison.Ordinal),
            "the backend of last resort serves the sign-in page");
    }

    /// <summary>Every name has the A record 127.0.0.1, and no other record.</summary>
    private static async Task StubDnsAsync(UdpClient socket)
    {
        const int HeaderBytes = 12;
        while (true)
        {
            var received = await socket.ReceiveAsync();
            var question = received.Buffer[HeaderBytes..(Array.IndexOf(received.Buffer, (byte)0, HeaderBytes) + 5)];
            byte[] record = question[^3] == 1 ? [0xC0, HeaderBytes, 0, 1, 0, 1, 0, 0, 0, 60, 0, 4, 127, 0, 0, 1] : [];
            byte[] reply = [.. received.Buffer[..2], 0x81, 0x80, 0, 1, 0, (byte)Math.Sign(record.Length), 0, 0, 0, 0, .. question, .. record];
            await socket.SendAsync(reply, received.RemoteEndPoint);
        }
    }
}
