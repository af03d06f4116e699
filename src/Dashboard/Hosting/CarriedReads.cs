using System.Collections.Concurrent;
using System.IO.Compression;
using System.Net;

namespace Quorate.Dashboard.Hosting;

/// <summary>
/// Records the API responses of a prerendered page, and answers the same requests during the circuit's first render.
/// That render then equals the document, and does not wait for the gateway.
/// </summary>
internal sealed class CarriedReads(TimeProvider time)
{
    /// <summary>A frozen peer or a lost quorum delays the document by this time. The circuit repeats the read.</summary>
    private static readonly TimeSpan ReadLimit = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, Task<CarriedRead>> _reads = [];
    private CancellationToken? _recordingEnds;

    /// <summary>Whether the page is being prerendered, or rendered from the responses of its document.</summary>
    public bool IsActive { get; private set; }

    public void Record(CancellationToken deadline)
    {
        _recordingEnds = deadline;
        IsActive = true;
    }

    public void Replay(IEnumerable<CarriedRead> reads)
    {
        foreach (var read in reads)
        {
            _reads[read.Address] = Task.FromResult(read);
        }

        IsActive = true;
    }

    public void End()
    {
        IsActive = false;
        _reads.Clear();
    }

    /// <summary>The completed reads, smallest first, as far as they fit.</summary>
    public List<CarriedRead> Take(long maxBytes)
    {
        var completed = _reads.Values.Where(read => read.IsCompletedSuccessfully).Select(read => read.Result);
        List<CarriedRead> taken = [];
        foreach (var read in completed.Select(read => read.Compress()).OrderBy(read => read.Size))
        {
            maxBytes -= read.Size;
            if (maxBytes >= 0)
            {
                taken.Add(read);
            }
        }

        return taken;
    }

    /// <exception cref="OperationCanceledException">
    /// The document does without this request. A component whose task is cancelled keeps showing that it is loading.
    /// </exception>
    public async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, Func<CancellationToken, Task<HttpResponseMessage>> send, CancellationToken cancel)
    {
        var address = request.RequestUri!.PathAndQuery;
        var isRead = request.Method == HttpMethod.Get;
        if (isRead && _reads.TryGetValue(address, out var known))
        {
            return (await known.ConfigureAwait(false)).ToResponse(request);
        }

        if (_recordingEnds is not { } deadline)
        {
            return await send(cancel).ConfigureAwait(false);
        }

        // Loading a page must change nothing, and another site can make a browser load one.
        if (!isRead)
        {
            throw new OperationCanceledException();
        }

        var reading = RecordAsync(address, send, deadline);
        _reads[address] = reading;
        return (await reading.ConfigureAwait(false)).ToResponse(request);
    }

    private async Task<CarriedRead> RecordAsync(
        string address, Func<CancellationToken, Task<HttpResponseMessage>> send, CancellationToken deadline)
    {
        using var limit = new CancellationTokenSource(ReadLimit, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, deadline);
        try
        {
            using var response = await send(stop.Token).ConfigureAwait(false);
            var body = await response.Content.ReadAsByteArrayAsync(stop.Token).ConfigureAwait(false);
            var headers = response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated);
            var byName = headers.ToDictionary(each => each.Key, each => $"{each.Value}");
            return new(address, response.StatusCode, byName, body);
        }
        catch (TaskCanceledException)
        {
            // Pages report that type as a timeout of the gateway.
            throw new OperationCanceledException();
        }
    }
}

/// <summary>A complete response to a GET request.</summary>
internal sealed record CarriedRead(string Address, HttpStatusCode Status, Dictionary<string, string> Headers, byte[] Body)
{
    public int Size => Address.Length + Headers.Sum(each => each.Key.Length + each.Value.Length) + Body.Length;

    /// <summary>Each body is compressed alone, so its length reveals no more than the compressed API response does.</summary>
    public CarriedRead Compress()
    {
        var compressed = new byte[BrotliEncoder.GetMaxCompressedLength(Body.Length)];
        BrotliEncoder.TryCompress(Body, compressed, out var length, quality: 2, window: 18);
        return this with { Body = compressed[..length] };
    }

    public CarriedRead Decompress()
    {
        using var compressed = new BrotliStream(new MemoryStream(Body), CompressionMode.Decompress);
        using var plain = new MemoryStream();
        compressed.CopyTo(plain);
        return this with { Body = plain.ToArray() };
    }

    public HttpResponseMessage ToResponse(HttpRequestMessage request)
    {
        var response = new HttpResponseMessage(Status) { RequestMessage = request, Content = new ByteArrayContent(Body) };
        foreach (var (name, value) in Headers)
        {
            if (!response.Headers.TryAddWithoutValidation(name, value))
            {
                response.Content.Headers.TryAddWithoutValidation(name, value);
            }
        }

        return response;
    }
}
