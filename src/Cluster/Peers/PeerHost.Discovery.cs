using Quorate.Peers.Discovery;

namespace Quorate.Peers;

// Exchanges address records. Each side sends a greeting (whether it admits the other, and its network's hash), then its records, then FIN.
// Only admitted keys can open the protocol, so an exchange also shows whether admission is mutual.
public sealed partial class PeerHost
{
    internal const string DiscoveryProtocol = "/quorate/discovery/1.0.0";

    private static readonly TimeSpan ExchangeRetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MinSaveInterval = TimeSpan.FromSeconds(1);

    private async Task DiscoverAsync(PeerConnection connection)
    {
        while (!connection.Closed.IsCancellationRequested)
        {
            var succeeded = !IsUnadmitted(connection) && await TryExchangeAsync(connection);
            var delay = succeeded || _options.DiscoveryInterval < ExchangeRetryDelay ? _options.DiscoveryInterval : ExchangeRetryDelay;
            await connection.ExchangeDue.WaitAsync(delay, connection.Closed);
        }
    }

    private async Task<bool> TryExchangeAsync(PeerConnection connection)
    {
        using var deadline = Deadline(connection.Closed);
        try
        {
            using var stream = await connection.OpenAsync(DiscoveryProtocol, deadline.Token);
            SendRecords(stream);
            await ReceiveRecordsAsync(stream, deadline.Token);
            return true;
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            if (!connection.Closed.IsCancellationRequested)
            {
                object subject = IsAdmitted(connection.Peer) ? connection.Peer : "A bootstrap node";
                Fail(subject, $"The address exchange failed. The peer may not admit this key, or may belong to another cluster. {error.Message}");
            }

            return false;
        }
    }

    private async Task AnswerExchangeAsync(PeerStream stream)
    {
        using var deadline = Deadline(stream.Connection.Closed);
        await ReceiveRecordsAsync(stream, deadline.Token);
        SendRecords(stream);
    }

    /// <summary>An unadmitted bootstrap node gets only this host's own record.</summary>
    private void SendRecords(PeerStream stream)
    {
        var admitted = IsAdmitted(stream.Peer);
        byte[] greeting = [admitted ? (byte)1 : (byte)0, .. _book.NetworkHash];
        var records = _book.Records().Where(record => record.Peer == Id || (admitted && IsAdmitted(record.Peer)));
        stream.TrySend([greeting, .. records.Select(record => (ReadOnlyMemory<byte>)record.Bytes)]);
        stream.CloseWrite();
    }

    private async Task ReceiveRecordsAsync(PeerStream stream, CancellationToken ct)
    {
        var greeting = await stream.ReadMessageAsync(AddressRecord.MaxBytes, ct);
        if (greeting is not [var admitsUs, .. var network] || !network.AsSpan().SequenceEqual(_book.NetworkHash))
        {
            throw new IOException("The peer belongs to another cluster.");
        }

        for (var count = 0; await stream.ReadMessageAsync(AddressRecord.MaxBytes, ct) is { } bytes; count++)
        {
            var record = count < AddressBook.MaxRecords ? AddressRecord.Parse(bytes) : throw new IOException("The peer sent too many address records.");
            Learn(record ?? throw new IOException("The peer sent a malformed address record."));
        }

        stream.Connection.AdmitsUs |= admitsUs == 1;
        Report(stream.Connection);
    }

    /// <summary>Only a key's first record is relayed immediately. A member that keeps signing records therefore causes no extra exchanges or dials.</summary>
    private void Learn(AddressRecord record)
    {
        if ((IsAdmitted(record.Peer) || record.Peer == Id) && _book.Merge(record))
        {
            WakeDialer(record.Peer);
            Array.ForEach(Select(connection => connection.Peer != record.Peer), connection => connection.ExchangeDue.Set());
        }
    }

    private void LoadAddresses() => UseAddressFile(path =>
    {
        if (_book.Load(path) is > 0 and var corrupt)
        {
            Log($"{path}: Skipped {corrupt} address records that are corrupt or belong to another cluster.");
        }
    });

    private async Task SaveAddressesAsync()
    {
        for (var isLast = false; !isLast;)
        {
            await _book.Changed.WaitAsync(Timeout.InfiniteTimeSpan, _stopped.Token);
            isLast = _stopped.IsCancellationRequested;
            UseAddressFile(_book.Save);
            await Task.Delay(MinSaveInterval, _stopped.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The file is a cache, so its failure is logged and does not stop the host.</summary>
    private void UseAddressFile(Action<string> use)
    {
        if (_options.AddressFile is not { } path)
        {
            return;
        }

        try
        {
            use(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Fail(path, error.Message);
        }
    }
}
