using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Quorate.Node.Transport;

namespace Quorate.Gateway.Tests.Partitions;

[Trait("Category", "Slow")]
public sealed class SilentConnectionTests
{
    private static readonly IPEndPoint Server = new(TestNetwork.AddressOf(2), 7000);

    [NetworkFact]
    public async Task Cut_ClosesConnectionsThatSend_ThatAreIdle_AndWhoseWindowIsFull()
    {
        await using var network = await TestNetwork.CreateAsync(2);
        using var listener = Listen(network);
        using var sending = await ConnectAsync(network);
        using var idle = await ConnectAsync(network);
        using var full = await ConnectAsync(network);
        var blocked = full.SendAsync(new byte[32 << 20]);
        using var accepted = await listener.AcceptAsync();
        SilentConnections.Watch(accepted);

        await network.CutAsync();
        await sending.SendAsync(new byte[1]);

        Task[] waits = [ReceiveAsync(sending), ReceiveAsync(idle), ReceiveAsync(accepted), blocked];
        foreach (var wait in waits)
        {
            await Assert.ThrowsAsync<SocketException>(() => wait.WaitAsync(Eventually.Deadline));
        }

        Assert.Equal("the peer acknowledged nothing for 4 s", SilentConnections.WhyClosed(sending));
    }

    [NetworkFact]
    public async Task PeerThatDoesNotRead_KeepsItsConnections()
    {
        const int Bytes = 32 << 20;
        await using var network = await TestNetwork.CreateAsync(2);
        using var listener = Listen(network);
        using var full = await ConnectAsync(network);
        using var idle = await ConnectAsync(network);
        using var paused = new NetworkStream(await listener.AcceptAsync(), ownsSocket: true);
        var blocked = full.SendAsync(new byte[Bytes]);
        var waiting = ReceiveAsync(idle);

        // The probes of the full window are further apart than the limit from the sixth second on.
        await Task.WhenAny(blocked, waiting, Task.Delay(3.5 * SilentConnections.Limit));

        Assert.False(blocked.IsCompleted);
        Assert.False(waiting.IsCompleted);
        await paused.ReadExactlyAsync(new byte[Bytes]);
        Assert.Equal(Bytes, await blocked);
    }

    [NetworkFact]
    public async Task Connect_DuringACut_DoesNotWaitForTheKernelsNextSyn()
    {
        await using var network = await TestNetwork.CreateAsync(2);
        using var listener = Listen(network);
        await network.CutAsync();
        var connecting = ConnectAsync(network);

        // Linux repeats the SYN after 7 s, and then not before 11 s.
        await Task.WhenAny(connecting, Task.Delay(TimeSpan.FromSeconds(7.5)));
        Assert.False(connecting.IsCompleted);
        await network.HealAsync();
        var sinceHeal = Stopwatch.StartNew();
        using var socket = await connecting.WaitAsync(Eventually.Deadline);

        Assert.InRange(sinceHeal.Elapsed.TotalSeconds, 0, 3);
    }

    [NetworkFact]
    public async Task Connect_OverALinkThatIsSlowerThanNewAttempts_Succeeds()
    {
        await using var network = await TestNetwork.CreateAsync(2);
        using var listener = Listen(network);

        var connecting = ConnectRace.RunAsync($"{Server.Address}", ConnectSlowlyAsync, CancellationToken.None);

        using var socket = await connecting.WaitAsync(Eventually.Deadline);
        Assert.True(socket.Connected);

        async Task<Socket> ConnectSlowlyAsync(CancellationToken cancel)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), cancel);
            return await network.ConnectAsync(1, Server, cancel);
        }
    }

    private static Socket Listen(TestNetwork network)
    {
        var listener = network.CreateSocket(2);
        listener.Bind(Server);
        listener.Listen();
        return listener;
    }

    private static Task<Socket> ConnectAsync(TestNetwork network) => ConnectRace.RunAsync(
        $"{Server.Address}", cancel => network.ConnectAsync(1, Server, cancel), CancellationToken.None);

    private static Task<int> ReceiveAsync(Socket socket) => socket.ReceiveAsync(new ArraySegment<byte>(new byte[1]));
}
