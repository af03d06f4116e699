using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json;
using Quorate.Peers.Wire;

namespace Quorate.Peers.Tests;

/// <summary>Interoperates with an independent implementation, as the dialer and as the listener.</summary>
[Trait("Category", "Slow")]
public sealed class JsLibp2pTests : LoopbackTest
{
    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "js-libp2p");

    [ServerFact("npm")]
    public async Task PingIdentifyAndLargeTransfer_WorkInBothDirections()
    {
        await LocalServer.RunAsync("npm", "ci", "--prefix", Folder, "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund");
        using var node = Process.Start(new ProcessStartInfo("node", ["peer.js"])
        {
            WorkingDirectory = Folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var errors = node.StandardError.ReadToEndAsync();
        try
        {
            var address = Multiaddress.Parse(await ReadLineAsync());
            await DialAsync(address);

            var listener = Start();
            listener.Admit([address.Peer!]);
            await node.StandardInput.WriteLineAsync($"{listener.Addresses[0]}");
            var seen = JsonSerializer.Deserialize<Observations>(await ReadLineAsync(), JsonSerializerOptions.Web)!;

            Assert.True(seen.PingMs >= 0);
            Assert.Equal(($"{listener.Id}", "quorate"), (seen.Peer, seen.Agent));
            Assert.Contains(Echo, seen.Protocols);
            Assert.Equal([$"{listener.Addresses[0] with { Peer = null }}"], seen.Addresses);
            Assert.Equal(seen.Sent, seen.Received);
            Assert.False(listener.AnyConnection(address.Peer!)!.IsDialer);
        }
        finally
        {
            node.Kill();
        }

        async Task<string> ReadLineAsync() => await node.StandardOutput.ReadLineAsync(Deadline) ?? throw new InvalidOperationException(await errors);
    }

    private async Task DialAsync(Multiaddress address)
    {
        var dialer = Start();
        dialer.Admit([address.Peer!]);
        dialer.AddAddress(address);
        await UntilAsync(() => dialer.AnyConnection(address.Peer!)?.RoundTrip is not null);
        var connection = dialer.AnyConnection(address.Peer!)!;

        var description = await connection.IdentifyAsync(Deadline);
        Assert.StartsWith("js-libp2p/", description.Agent, StringComparison.Ordinal);
        Assert.Contains(Echo, description.Protocols);

        var message = RandomNumberGenerator.GetBytes(8 * YamuxStream.Window);
        using var stream = await connection.OpenAsync(Echo, Deadline);
        await stream.SendAsync(message, Deadline);
        stream.CloseWrite();
        Assert.Equal(message, await stream.ReadMessageAsync(message.Length, Deadline));
    }

    private sealed record Observations(double PingMs, string Peer, string Agent, string[] Protocols, string[] Addresses, string Sent, string Received);
}
