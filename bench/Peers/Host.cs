using System.Net;
using System.Net.Sockets;

namespace Quorate.Bench.Peers;

/// <summary>Where a server runs: on this machine's loopback, or in a namespace of a <see cref="TestNetwork"/>.</summary>
internal sealed class Host(TestNetwork? network, int number)
{
    public static Host Local { get; } = new(network: null, number: 0);

    /// <summary>The address at which the other hosts reach it.</summary>
    public IPAddress Address => network is null ? IPAddress.Loopback : TestNetwork.AddressOf(number);

    public Task CutAsync() => network!.CutAsync(number);

    public Task HealAsync() => network!.HealAsync(number);

    public ChildProcess Start(
        string name,
        string file,
        string folder,
        IReadOnlyDictionary<string, string> environment,
        IEnumerable<string> arguments)
    {
        if (network is null)
        {
            return new ChildProcess(name, file, folder, environment, arguments);
        }

        var variables = new Dictionary<string, string>(environment) { ["no_proxy"] = network.Addresses };
        return new ChildProcess(name, TestNetwork.Ip, folder, variables, [.. network.Enter(number), file, .. arguments]);
    }

    /// <summary>Connects from within the host, so a cut does not affect a client of the host's loopback.</summary>
    public SocketsHttpHandler CreateHandler()
    {
        var handler = new SocketsHttpHandler { EnableMultipleHttp2Connections = true, UseProxy = false };
        if (network is not null)
        {
            handler.ConnectCallback = async (context, cancel) =>
            {
                var server = new IPEndPoint(IPAddress.Loopback, context.DnsEndPoint.Port);
                return new NetworkStream(await network.ConnectAsync(number, server, cancel), ownsSocket: true);
            };
        }

        return handler;
    }
}
