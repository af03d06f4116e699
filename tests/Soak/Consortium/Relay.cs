using System.Net;
using System.Net.Sockets;
using Quorate.Soak.Network;

namespace Quorate.Soak.Consortium;

/// <summary>
/// The address that one member advertises. Discovery gives every peer the same address, so the relay finds the process that dialed, and passes the
/// connection to that caller's <see cref="Link"/>. A connection carries both directions.
/// </summary>
internal sealed class Relay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _closed = new();
    private readonly Dictionary<Member, Link> _links;
    private readonly Task _accepting;

    /// <param name="port">The loopback port on which the member listens.</param>
    public Relay(string member, int port, IEnumerable<Member> callers)
    {
        _links = callers.ToDictionary(caller => caller, caller => new Link(caller.Name, member, port));
        _listener.Start();
        (Port, Target) = (((IPEndPoint)_listener.LocalEndpoint).Port, port);
        _accepting = AcceptAsync();
    }

    public int Port { get; }

    public int Target { get; }

    public IEnumerable<Link> Links => _links.Values;

    public Link From(Member caller) => _links[caller];

    public void Dispose()
    {
        _closed.Cancel();
        _accepting.GetAwaiter().GetResult();
        _listener.Dispose();
        _links.Values.ToList().ForEach(link => link.Dispose());
        _closed.Dispose();
    }

    /// <summary>Linux lists the ports and the inode of each socket. An open file of the socket's process links to that inode.</summary>
    private static string? SocketOf(int localPort, int remotePort) => (
        from table in (string[])["/proc/net/tcp", "/proc/net/tcp6"]
        where File.Exists(table)
        from line in File.ReadLines(table)
        let fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        where fields[1].EndsWith($":{localPort:X4}", StringComparison.Ordinal) && fields[2].EndsWith($":{remotePort:X4}", StringComparison.Ordinal)
        select $"socket:[{fields[9]}]").FirstOrDefault();

    private static bool Owns(Member member, string socket)
    {
        try
        {
            return member.ProcessId is { } id && Directory.EnumerateFileSystemEntries($"/proc/{id}/fd").Any(file => new FileInfo(file).LinkTarget == socket);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The process has ended.
            return false;
        }
    }

    private async Task AcceptAsync()
    {
        while (!_closed.IsCancellationRequested)
        {
            try
            {
                _ = ServeAsync(await _listener.AcceptSocketAsync(_closed.Token));
            }
            catch (Exception error) when (error is OperationCanceledException or SocketException)
            {
                // The relay is closing, or the caller has disconnected.
            }
        }
    }

    /// <summary>Closes the connection of an unknown caller. A member dials again.</summary>
    private async Task ServeAsync(Socket accepted)
    {
        using (accepted)
        {
            var port = ((IPEndPoint)accepted.RemoteEndPoint!).Port;
            if (SocketOf(port, Port) is { } socket && _links.Keys.FirstOrDefault(each => Owns(each, socket)) is { } caller)
            {
                await _links[caller].ServeAsync(accepted);
            }
        }
    }
}
