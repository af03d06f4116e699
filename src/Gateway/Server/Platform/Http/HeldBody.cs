using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;

namespace Quorate.Server.Platform.Http;

/// <summary>The body of an answer that is kept back until it is certain what to answer.</summary>
internal sealed class HeldBody : IHttpResponseBodyFeature, IDisposable
{
    private readonly MemoryStream _content = new();

    public HeldBody() => Writer = PipeWriter.Create(_content, new StreamPipeWriterOptions(leaveOpen: true));

    public Stream Stream => _content;

    public PipeWriter Writer { get; }

    public void DisableBuffering()
    {
    }

    /// <summary>Nothing leaves yet, the head neither.</summary>
    public Task StartAsync(CancellationToken cancellationToken = default) => Task.CompletedTask;

    public Task CompleteAsync() => Writer.CompleteAsync().AsTask();

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        SendFileFallback.SendFileAsync(_content, path, offset, count, cancellationToken);

    public async Task SendToAsync(PipeWriter body, CancellationToken cancel)
    {
        await Writer.CompleteAsync();
        await body.WriteAsync(_content.GetBuffer().AsMemory(0, (int)_content.Length), cancel);
    }

    public void Dispose() => _content.Dispose();
}
