using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;

namespace Quorate.Server.Platform.Api.Guards;

/// <summary>The body of a request, which tells how much of it has arrived and is held, and does not wait for ever for the rest.</summary>
/// <param name="count">Told after each piece how many bytes have arrived and how many of them are held; what it throws ends the reading.</param>
internal sealed class CountedBody(PipeReader body, Action<long, long> count, TimeProvider time) : PipeReader, IRequestBodyPipeFeature
{
    /// <summary>What a body must come to on average, waiting for the client alone.</summary>
    public const double MinBytesPerSecond = 4096;

    /// <summary>Before that it may come as slowly as it likes.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private ReadOnlySequence<byte> _buffer;
    private TimeSpan _waited;
    private long _consumed;
    private long _arrived;

    public PipeReader Reader => this;

    /// <exception cref="BadHttpRequestException">The request body arrived too slowly.</exception>
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var reading = body.ReadAsync(cancellationToken);
        return Count(reading.IsCompleted ? await reading : await InTimeAsync(reading.AsTask()));
    }

    public override bool TryRead(out ReadResult result)
    {
        var read = body.TryRead(out result);
        if (read)
        {
            Count(result);
        }

        return read;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        var left = _buffer.Slice(consumed).Length;
        _consumed += _buffer.Length - left;
        _buffer = default;
        body.AdvanceTo(consumed, examined);
        count(_arrived, left);
    }

    public override void CancelPendingRead() => body.CancelPendingRead();

    public override void Complete(Exception? exception = null) => body.Complete(exception);

    private async Task<ReadResult> InTimeAsync(Task<ReadResult> reading)
    {
        var started = time.GetTimestamp();
        var left = Grace + TimeSpan.FromSeconds(_arrived / MinBytesPerSecond) - _waited;
        try
        {
            var result = await reading.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, time);
            _waited += time.GetElapsedTime(started);
            return result;
        }
        catch (TimeoutException)
        {
            // The server can drop the rest only when nobody reads any more.
            body.CancelPendingRead();
            _buffer = (await reading).Buffer;
            body.AdvanceTo(_buffer.End);
            throw new BadHttpRequestException("The request body arrived too slowly.", StatusCodes.Status408RequestTimeout);
        }
    }

    private ReadResult Count(ReadResult result)
    {
        _buffer = result.Buffer;
        _arrived = _consumed + _buffer.Length;
        try
        {
            count(_arrived, _buffer.Length);
        }
        catch
        {
            // The server goes on reading, to the end of what it will not take.
            body.AdvanceTo(_buffer.End);
            throw;
        }

        return result;
    }
}
