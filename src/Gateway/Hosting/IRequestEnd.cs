namespace Quorate.Gateway.Hosting;

/// <summary>
/// Is told of each request of the server when its handler is done, however that ended. <see cref="BoundedConnections"/> waits for this anyway; a middleware that did so too, or
/// <see cref="HttpResponse.OnCompleted(Func{Task})"/>, would cost every write about one part in a hundred.
/// </summary>
internal interface IRequestEnd
{
    void Ended(HttpContext context);
}
