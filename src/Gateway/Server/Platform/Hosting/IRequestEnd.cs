namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// Is told of each request of the server when its handler is done, however that ended. <see cref="BoundedConnections"/> waits for this anyway; a middleware that did so too, or
/// <see cref="HttpResponse.OnCompleted(Func{Task})"/>, would allocate for every write.
/// </summary>
internal interface IRequestEnd
{
    void Ended(HttpContext context);
}
