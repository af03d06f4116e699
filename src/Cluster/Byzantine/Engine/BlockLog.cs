using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Threading.Channels;
using Quorate.Byzantine.Storage;
using Quorate.Logs.Logs;

namespace Quorate.Byzantine.Engine;

/// <summary>The chain as the gateway's link sees it. A record's position is the height of its block, and each batch is one whole block.</summary>
internal sealed class BlockLog(BlockStore store, long retainedBytes, Action<byte[]> submit, CancellationToken stop) : ICommandLog
{
    // The reader runs on the consensus thread, which has to wait for the block's results anyway.
    private readonly Channel<LogRecord[]> _blocks = Channel.CreateBounded<LogRecord[]>(new BoundedChannelOptions(1) { AllowSynchronousContinuations = true });
    private readonly SemaphoreSlim _readerIsReady = new(0);
    private Exception? _failure;

    public Task<long> AppendAsync(byte[] record, CancellationToken cancel)
    {
        submit(record);
        return Task.FromResult(store.Next);
    }

    /// <summary>Returns the blocks after the state that the link was given, whatever <paramref name="from"/> is.</summary>
    public async IAsyncEnumerable<IReadOnlyList<LogRecord>> ReadAsync(long from, [EnumeratorCancellation] CancellationToken cancel)
    {
        while (true)
        {
            _readerIsReady.Release();
            yield return await _blocks.Reader.ReadAsync(cancel);
        }
    }

    public Task<long?> LastAsync(CancellationToken cancel) => Task.FromResult<long?>(store.Next > store.First ? store.Next - 1 : null);

    public Task TrimAsync(long before, CancellationToken cancel)
    {
        Trim(before);
        return Task.CompletedTask;
    }

    public void Trim(long before) => store.Trim(before, retainedBytes);

    /// <summary>Blocks until the link reads the log.</summary>
    public void WaitForReader() => _readerIsReady.Wait(stop);

    /// <summary>Blocks until the link has applied the records, and rethrows its failure.</summary>
    public void Deliver(LogRecord[] records)
    {
        _blocks.Writer.TryWrite(records);
        WaitForReader();
        if (Interlocked.Exchange(ref _failure, null) is { } error)
        {
            ExceptionDispatchInfo.Throw(error);
        }
    }

    public void Fail(Exception error) => _failure = error;
}
