using System.Collections.Concurrent;
using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>
/// A stub for newer etcd versions: a gRPC proxy that rejects chosen methods with their documented errors, and forwards the rest to a real etcd.
/// </summary>
internal sealed class StubEtcd : IAsyncDisposable
{
    public static readonly Status PermissionDenied = new(StatusCode.PermissionDenied, "etcdserver: permission denied");
    public static readonly Status Learner = new(StatusCode.FailedPrecondition, "etcdserver: rpc not supported for learner");

    private readonly HttpMessageInvoker _upstream = new(new SocketsHttpHandler { UseProxy = false });
    private readonly int _port = FreePort.Next();
    private WebApplication _proxy = null!;

    public LocalEtcd Etcd { get; private set; } = null!;

    public string Address => $"127.0.0.1:{_port}";

    /// <summary>Errors by method name, such as <c>Status</c>.</summary>
    public ConcurrentDictionary<string, Status> Errors { get; } = new();

    public static async Task<StubEtcd> StartAsync()
    {
        var stub = new StubEtcd();
        stub.Etcd = await LocalEtcd.StartAsync(1, $"--advertise-client-urls=http://{stub.Address}");
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MinRequestBodyDataRate = null;
            kestrel.Listen(IPAddress.Loopback, stub._port, listener => listener.Protocols = HttpProtocols.Http2);
        });
        stub._proxy = builder.Build();
        stub._proxy.Run(stub.ForwardAsync);
        await stub._proxy.StartAsync();
        return stub;
    }

    public async ValueTask DisposeAsync()
    {
        await Etcd.DisposeAsync();
        await _proxy.DisposeAsync();
        _upstream.Dispose();
    }

    private async Task ForwardAsync(HttpContext context)
    {
        context.Response.ContentType = "application/grpc";
        if (Errors.TryGetValue(context.Request.Path.Value!.Split('/')[^1], out var error))
        {
            (context.Response.Headers["grpc-status"], context.Response.Headers["grpc-message"]) = ($"{(int)error.StatusCode}", error.Detail);
            return;
        }

        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{Etcd.Hosts}{context.Request.Path}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new DuplexContent(context.Request.Body) { Headers = { { "Content-Type", "application/grpc" } } },
        };

        // etcd can respond to a unary call before it has seen the end of a streamed request, and the call then fails in this proxy.
        await (context.Request.Path.Value!.EndsWith("/Watch", StringComparison.Ordinal) ? Task.CompletedTask : request.Content.LoadIntoBufferAsync());
        request.Headers.TryAddWithoutValidation("token", context.Request.Headers["token"].AsEnumerable());
        using var response = await _upstream.SendAsync(request, context.RequestAborted);
        response.Headers.ToList().ForEach(header => context.Response.Headers[header.Key] = header.Value.First());
        await response.Content.CopyToAsync(context.Response.Body, context.RequestAborted);
        response.TrailingHeaders.ToList().ForEach(trailer => context.Response.AppendTrailer(trailer.Key, trailer.Value.First()));
    }

    /// <summary>Unlike <see cref="StreamContent"/>, lets the response begin while the request is open, as a watch needs.</summary>
    private sealed class DuplexContent(Stream body) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            var buffer = new byte[16 << 10];
            while (await body.ReadAsync(buffer) is > 0 and var count)
            {
                await stream.WriteAsync(buffer.AsMemory(0, count));
                await stream.FlushAsync();
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
