using System.Buffers;
using System.Security.Cryptography;
using Quorate.Peers.Keys;
using Quorate.Peers.Wire;

namespace Quorate.Peers.Tests;

public sealed class StreamTests : LoopbackTest
{
    private const string Held = "/test/held";

    [LinuxFact(Needs.Tls13)]
    public async Task ConcurrentStreams_DeliverMessagesOfEverySizeInOrder()
    {
        var (_, connection) = await ConnectPairAsync();
        await Task.WhenAll(Enumerable.Range(0, 4).Select(async _ =>
        {
            int[] sizes = [0, 1, 127, 128, 16_384, YamuxStream.Window, 0, (3 * YamuxStream.Window) + 1, 5];
            var (sent, received) = (sizes.Select(RandomNumberGenerator.GetBytes).ToList(), new List<byte[]>());
            using var stream = await connection.OpenAsync(Echo, Deadline);
            Assert.True(stream.TrySend([.. sent.Select(message => (ReadOnlyMemory<byte>)message)]));
            stream.CloseWrite();
            await stream.ReceiveAsync(MaxEchoBytes, received.Add, Deadline);
            Assert.Equal(sent.Select(Convert.ToBase64String), received.Select(Convert.ToBase64String));
        }));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task FinishedStreams_FreeTheirSlots()
    {
        var (_, connection) = await ConnectPairAsync();
        for (var count = 0; count < 2 * YamuxSession.MaxOutboundStreams; count++)
        {
            // A handler frees its slot shortly after its last frame, so a slow machine can reach the limit for a moment.
            while (await Record.ExceptionAsync(() => connection.IdentifyAsync(Deadline)) is { } error)
            {
                Assert.IsType<IOException>(error);
                await Task.Delay(5, Deadline);
            }
        }
    }

    [LinuxFact(Needs.Tls13)]
    public async Task StalledReader_StopsOnlyItsOwnSender_UntilItResumes()
    {
        var (sender, receiver) = await OpenHeldAsync();
        var message = RandomNumberGenerator.GetBytes(4 * YamuxStream.Window);
        var sending = sender.SendAsync(message, Deadline).AsTask();

        await UntilAsync(() => receiver.Raw.ReceiveWindow == 0);
        await sender.Connection.PingAsync(Deadline);
        Assert.False(sending.IsCompleted);
        sender.MaxQueuedBytes = YamuxStream.Window;
        Assert.False(sender.TrySend(new byte[1]));

        Assert.Equal(message, await receiver.ReadMessageAsync(message.Length, Deadline));
        await sending;
        Assert.True(sender.TrySend(new byte[] { 7 }));
        Assert.Equal(new byte[] { 7 }, await receiver.ReadMessageAsync(1, Deadline));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task ClosedConnection_FailsWaitingSendersAndReaders()
    {
        var (sender, receiver) = await OpenHeldAsync();
        var (sending, reading) = (sender.SendAsync(new byte[YamuxStream.Window], Deadline).AsTask(), sender.ReadMessageAsync(1, Deadline).AsTask());
        receiver.Connection.Close("The test closed it.");

        await Assert.ThrowsAsync<IOException>(() => sending);
        await Assert.ThrowsAsync<IOException>(() => reading);
        Assert.False(sender.TrySend(new byte[1]));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task OversizedMessage_ResetsOnlyItsStream()
    {
        var (sender, receiver) = await OpenHeldAsync();
        await sender.SendAsync(new byte[101], Deadline);

        await Assert.ThrowsAsync<IOException>(() => receiver.ReadMessageAsync(100, Deadline).AsTask());
        await Assert.ThrowsAsync<IOException>(() => sender.ReadMessageAsync(100, Deadline).AsTask());
        await sender.Connection.PingAsync(Deadline);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task TruncatedMessage_IsAnError()
    {
        var (sender, receiver) = await OpenHeldAsync();
        await sender.Raw.WriteAsync(new byte[] { 2, 0 }, Deadline);
        sender.CloseWrite();
        await Assert.ThrowsAsync<EndOfStreamException>(() => receiver.ReadMessageAsync(2, Deadline).AsTask());
    }

    [LinuxFact(Needs.Tls13)]
    public async Task RunningHandlers_AreLimited_EvenIfThePeerResetsTheirStreams()
    {
        var (host, key, release) = (Start(), PeerKey.Generate(), new TaskCompletionSource());
        var running = 0;
        host.Admit([key.Id]);
        host.Handle(Held, _ =>
        {
            Interlocked.Increment(ref running);
            return release.Task;
        });
        var connection = await ConnectAsAsync(host, key);
        for (var count = 1; count <= PeerHost.MaxInboundStreams; count++)
        {
            var stream = await connection.OpenAsync(Held, Deadline);
            await UntilAsync(() => Volatile.Read(ref running) == count);
            stream.Reset();
        }

        await Assert.ThrowsAsync<IOException>(() => connection.OpenAsync(Held, Deadline));
        release.SetResult();
    }

    [LinuxTheory(Needs.Tls13)]
    [InlineData("01 00 0000 00000001 00000000")] // An unknown version.
    [InlineData("00 04 0000 00000001 00000000")] // An unknown type.
    [InlineData("00 00 0001 00000001 00040001")] // One byte more than the window.
    [InlineData("00 00 0000 00000001 ffffffff")] // 4 GiB for an unknown stream.
    [InlineData("00 01 0001 00000001 ffffffff")] // A window that overflows.
    [InlineData("00 01 0001 00000064 00000000")] // A stream id of the listener.
    [InlineData("00 01 0001 00000001 00000000 00 01 0001 00000001 00000000")] // A stream id that is in use.
    public async Task InvalidFrame_ClosesTheConnection(string hex)
    {
        await using var connection = await HandshakeAsync(Start(), PeerKey.Generate());
        await connection.WriteAsync(Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal)));
        await UntilClosedAsync(connection);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task SenderThatIgnoresTheWindow_IsDisconnected()
    {
        var (sender, receiver) = await OpenHeldAsync();
        lock (sender.Connection.Session.Gate)
        {
            sender.Raw.GrowSendWindow(1);
        }

        sender.TrySend(new byte[YamuxStream.Window]);
        await UntilAsync(() => receiver.Connection.Closed.IsCancellationRequested);
        Assert.Equal("The peer exceeded the receive window.", receiver.Connection.Session.CloseReason);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task PeerThatNeverReadsReplies_IsDisconnected()
    {
        await using var connection = await HandshakeAsync(Start(), PeerKey.Generate());
        var pings = new ArrayBufferWriter<byte>();
        while (pings.WrittenCount < YamuxSession.MaxPendingBytes / 16)
        {
            new YamuxHeader(YamuxType.Ping, YamuxFlags.Syn, 0, 0).Write(pings);
        }

        await Assert.ThrowsAsync<IOException>(async () =>
        {
            while (true)
            {
                await connection.WriteAsync(pings.WrittenMemory, Deadline);
            }
        });
    }

    [Fact]
    public void MessagesQueuedDuringAWrite_ShareTheNextWrite()
    {
        var transport = new FakeTransport();
        var stream = new YamuxSession(transport, isDialer: true).Open(ignoresLimit: false);
        transport.DuringFirstWrite = () => Assert.True(stream.TrySend([new byte[] { 2 }], 100) && stream.TrySend([new byte[] { 3 }], 100));

        stream.TrySend([new byte[] { 1 }], 100);

        // The first write opens the stream and carries one message. The second has one frame with two messages.
        Assert.Equal(["000100010000000100000000" + "000000000000000100000002" + "0101", "000000000000000100000004" + "01020103"], transport.Writes);
    }

    [Fact]
    public void DisposedStream_HoldsNoReceivedData()
    {
        var stream = new YamuxSession(new FakeTransport(), isDialer: true).Open(ignoresLimit: false);
        stream.Receive(new byte[1000], YamuxFlags.None);
        Assert.InRange(stream.BufferBytes, 1000, YamuxStream.Window);

        stream.Dispose();
        stream.Receive(new byte[1000], YamuxFlags.None);

        Assert.Equal(0, stream.BufferBytes);
    }

    /// <summary>Both ends of a stream whose handler leaves the reading to the test.</summary>
    private async Task<(PeerStream Sender, PeerStream Receiver)> OpenHeldAsync()
    {
        var (host, connection) = await ConnectPairAsync();
        var accepted = new TaskCompletionSource<PeerStream>(TaskCreationOptions.RunContinuationsAsynchronously);
        host.Handle(Held, stream =>
        {
            accepted.SetResult(stream);
            return Task.Delay(Timeout.Infinite, stream.Connection.Closed);
        });
        return (await connection.OpenAsync(Held, Deadline), await accepted.Task.WaitAsync(Deadline));
    }

    private sealed class FakeTransport : MemoryStream
    {
        public List<string> Writes { get; } = [];

        public Action? DuringFirstWrite { get; set; }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Writes.Add(Convert.ToHexString(buffer.Span));
            if (Writes.Count == 1)
            {
                DuringFirstWrite?.Invoke();
            }

            return default;
        }
    }
}
