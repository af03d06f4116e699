namespace Quorate.Client;

/// <summary>The content of one version of a blob. After a lost or silent connection, it requests the rest.</summary>
internal sealed class BlobDownload(Stream first, long size, string etag, BlobDownload.Resume resume) : Stream
{
    /// <summary>Consecutive connections that may fail before they deliver a byte.</summary>
    private const int MaxFailures = 5;

    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(10);

    private Stream? _body = first;
    private long _offset;
    private bool _isDisposed;

    public delegate Task<HttpResponseMessage> Resume(long offset, string etag, CancellationToken cancellation);

    public override bool CanRead => !_isDisposed;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public static async Task<Stream> OpenAsync(HttpResponseMessage response, Resume resume, CancellationToken cancel)
    {
        var size = response.Content.Headers.ContentLength;
        var body = await response.Content.ReadAsStreamAsync(cancel);

        // A handler that decompresses removes the length. The offsets of its stream are not those of the blob.
        if (size is null || response.Headers.ETag is not { } version || body.CanSeek)
        {
            return body;
        }

        return new BlobDownload(body, size.Value, version.Tag, resume);
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        for (var failures = 1; _offset < size && !buffer.IsEmpty; failures++)
        {
            _body ??= await ReopenAsync(cancellationToken).ConfigureAwait(false);
            try
            {
                return await ReadOnceAsync(_body, buffer, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception error) when (Outages.IsTransient(error) && !cancellationToken.IsCancellationRequested)
            {
                await _body.DisposeAsync().ConfigureAwait(false);
                _body = null;
                if (failures == MaxFailures)
                {
                    throw new IOException($"The download stopped after {_offset} of {size} bytes.", error);
                }
            }
        }

        return 0;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <summary>
    /// Runs on the thread pool, because blocking the caller's synchronization context could deadlock.
    /// </summary>
    public override int Read(byte[] buffer, int offset, int count) =>
        Task.Run(() => ReadAsync(buffer, offset, count, CancellationToken.None)).GetAwaiter().GetResult();

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _isDisposed = true;
        _body?.Dispose();
        base.Dispose(disposing);
    }

    private async ValueTask<int> ReadOnceAsync(Stream body, Memory<byte> buffer, CancellationToken cancellation)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(Silence);
        var read = await body.ReadAsync(buffer, patience.Token).ConfigureAwait(false);
        if (read == 0)
        {
            throw new EndOfStreamException("The response ended before the blob.");
        }

        _offset += read;
        return read;
    }

    private async Task<Stream> ReopenAsync(CancellationToken cancellation)
    {
        var interrupted = $"The download was interrupted after {_offset} of {size} bytes, and cannot continue";
        HttpResponseMessage response;
        try
        {
            response = await resume(_offset, etag, cancellation).ConfigureAwait(false);
        }
        catch (QuorateException error) when (error.Code is ErrorCodes.BlobChanged or ErrorCodes.BlobNotFound)
        {
            throw new IOException($"{interrupted}: the blob has been replaced or deleted.", error);
        }
        catch (Exception error) when (error is QuorateException or HttpRequestException)
        {
            throw new IOException($"{interrupted}: {error.Message}", error);
        }

        // A proxy can ignore Range and If-Match.
        if (response.Content.Headers.ContentRange?.From != _offset || response.Headers.ETag?.Tag != etag)
        {
            response.Dispose();
            throw new IOException($"{interrupted}: the response is not the rest of the same blob.");
        }

        return await response.Content.ReadAsStreamAsync(cancellation).ConfigureAwait(false);
    }
}
