using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Quorate.Common.Hosting;

namespace Quorate.Cli;

/// <summary>The HTTP client of a command. It retries and fails over as the .NET client does, and omits what only delays a short-lived process.</summary>
internal static class Transport
{
    public static HttpClient CreateHttpClient(QuorateConnection connection)
    {
        var options = new QuorateOptions();
        var sockets = new SocketsHttpHandler
        {
            ConnectCallback = Dialer.ConnectAsync,
            ConnectTimeout = options.ConnectTimeout,
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            Proxy = new LoopbackBypass(HttpClient.DefaultProxy),
        };
        HttpMessageHandler handler = RuntimeFeature.IsDynamicCodeCompiled ? new SynchronousStart(sockets) : sockets;
        var http = new HttpClient(new FailoverHandler(connection.Gateways) { Patience = options.RetryFor, IsObserved = false, InnerHandler = handler })
        {
            BaseAddress = connection.Gateways[0],
            Timeout = Timeout.InfiniteTimeSpan,
        };
        return http;
    }

    /// <summary>
    /// Sends the first requests with blocking I/O, and waits briefly for each response. An asynchronous method that never suspends needs much less code from
    /// the JIT compiler, and that holds for each caller up to the command.
    /// </summary>
    private sealed class SynchronousStart : DelegatingHandler
    {
        /// <summary>Later requests are asynchronous, so that a command can send many concurrently.</summary>
        private const int Requests = 3;

        /// <summary>The longest delay that this handler adds to a caller's timers and health checks.</summary>
        private const int WaitMs = 200;

        private long _sent;

        public SynchronousStart(SocketsHttpHandler inner)
            : base(inner) => inner.ConnectCallback = (context, cancellation) => Interlocked.Read(ref _sent) <= 1
                ? new(Connect(context.DnsEndPoint, cancellation))
                : Dialer.ConnectAsync(context, cancellation);

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (Interlocked.Increment(ref _sent) > Requests)
            {
                return base.SendAsync(request, cancellationToken);
            }

            var response = Task.Factory.StartNew(() => Send(request, cancellationToken), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            Task.WaitAny([response], WaitMs, CancellationToken.None);
            return response;
        }

        /// <summary>The framework connects asynchronously even for a blocking request.</summary>
        private static NetworkStream Connect(DnsEndPoint address, CancellationToken cancellation)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            try
            {
                using (cancellation.Register(socket.Dispose))
                {
                    Dialer.Connect(socket, address);
                }

                return new(socket, ownsSocket: true);
            }
            catch
            {
                socket.Dispose();
                cancellation.ThrowIfCancellationRequested();
                throw;
            }
        }
    }
}
