using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Http.Features;

namespace Quorate.Server.Platform.Http;

/// <summary>Hands the requests of an <see cref="HttpClient"/> to a pipeline without a socket. Answers are streamed, and a caller who leaves aborts its request.</summary>
/// <param name="close">Called when it is disposed.</param>
internal sealed class InProcessHandler(RequestDelegate pipeline, IServiceProvider services, Action close) : HttpMessageHandler
{
    private readonly CancellationTokenSource _closed = new();

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var (body, aborted) = (new Pipe(new PipeOptions(useSynchronizationContext: false)), new CancellationTokenSource());
        var context = new DefaultHttpContext { RequestServices = services };
        var exchange = new Exchange(request.Content is not null, aborted);
        context.Features.Set<IHttpRequestLifetimeFeature>(exchange);
        context.Features.Set<IHttpRequestBodyDetectionFeature>(exchange);
        context.Features.Set<IHttpResponseFeature>(exchange);
        (context.Request.Method, context.Request.Path, context.Request.QueryString) = (request.Method.Method, new PathString(request.RequestUri!.AbsolutePath), new QueryString(request.RequestUri.Query));
        context.Request.Body = request.Content switch
        {
            null => Stream.Null,
            StreamContent once => await once.ReadAsStreamAsync(cancellationToken),
            var repeatable => new MemoryStream(await repeatable.ReadAsByteArrayAsync(cancellationToken)),
        };
        context.Response.Body = body.Writer.AsStream();
        foreach (var (name, values) in request.Headers.NonValidated.Concat(request.Content?.Headers.NonValidated ?? default))
        {
            context.Request.Headers[name] = values.ToString();
        }

        // The head of the answer is final with the first bytes of its body, or with its end.
        using var leaving = cancellationToken.Register(aborted.Cancel);
        exchange.FirstBytes = body.Reader.ReadAsync(CancellationToken.None).AsTask();
        _ = Task.Run(() => ServeAsync(context, exchange, body.Writer, aborted), CancellationToken.None);
        body.Reader.AdvanceTo((await exchange.FirstBytes).Buffer.Start);
        var response = new HttpResponseMessage((HttpStatusCode)context.Response.StatusCode) { Content = new AnswerContent(body.Reader.AsStream(), context.Response.ContentType == "text/event-stream" ? aborted : null) };
        foreach (var (name, values) in context.Response.Headers)
        {
            _ = response.Headers.TryAddWithoutValidation(name, values.ToString()) || response.Content.Headers.TryAddWithoutValidation(name, values.ToString());
        }

        return response;
    }

    protected override void Dispose(bool disposing)
    {
        if (!_closed.IsCancellationRequested)
        {
            _closed.Cancel();
            close();
        }

        base.Dispose(disposing);
    }

    private async Task ServeAsync(HttpContext context, Exchange exchange, PipeWriter body, CancellationTokenSource aborted)
    {
        using var closing = _closed.Token.Register(aborted.Cancel);
        try
        {
            await pipeline(context);
            await context.Response.BodyWriter.FlushAsync(aborted.Token);
            aborted.Token.ThrowIfCancellationRequested();
            await body.CompleteAsync();
        }
        catch (Exception error)
        {
            await body.CompleteAsync(error);
        }

        await exchange.CompleteAsync();
    }

    /// <summary>What was granted to a caller is withdrawn when a request completes whose answer has not started.</summary>
    private sealed class Exchange(bool canHaveBody, CancellationTokenSource aborted) : HttpResponseFeature, IHttpRequestLifetimeFeature, IHttpRequestBodyDetectionFeature
    {
        private readonly Stack<Func<Task>> _onCompleted = new();

        public bool CanHaveBody => canHaveBody;

        public Task<ReadResult> FirstBytes { get; set; } = null!;

        public override bool HasStarted => FirstBytes.IsCompletedSuccessfully;

        public CancellationToken RequestAborted { get; set; } = aborted.Token;

        public void Abort() => aborted.Cancel();

        public override void OnCompleted(Func<object, Task> callback, object state) => _onCompleted.Push(() => callback(state));

        public async Task CompleteAsync()
        {
            await Task.WhenAny(FirstBytes);
            await Task.WhenAll(_onCompleted.Select(callback => callback()));
        }
    }

    private sealed class AnswerContent(Stream body, CancellationTokenSource? endless) : StreamContent(body)
    {
        protected override void Dispose(bool disposing)
        {
            endless?.Cancel();
            base.Dispose(disposing);
        }
    }
}
