using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Quorate.Dashboard.Hosting;

/// <summary>One connection pool to the gateway, shared by all circuits.</summary>
internal sealed class GatewayHttp(IOptions<DashboardOptions> options) : IDisposable
{
    /// <summary>Longer than the gateway takes for its slowest answer, the comparison of the nodes' states (20 s).</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(25);

    private readonly SocketsHttpHandler _handler = new() { PooledConnectionLifetime = TimeSpan.FromMinutes(5), UseCookies = false };

    /// <param name="region">Where requests go that name no region themselves; null: to the gateway's own.</param>
    public QuorateClient CreateClient(IServiceProvider circuit, Func<string?> region) => new QuorateClient(
        new HttpClient(
            new LateAddressHandler(options.Value.GatewayUrl, region, TrackerOf(circuit)),
            disposeHandler: false)
        {
            BaseAddress = LateAddressHandler.Placeholder,
            Timeout = Timeout,
        },
        options.Value.AccessToken(circuit))
        .Replacing() // An empty field of a form resets its setting.
        .WithErrorHandler(_ => { }); // A page's stream that reconnects is not an event for the gateway's log.

    public void Dispose() => _handler.Dispose();

    private ReadTracker TrackerOf(IServiceProvider circuit) =>
        new(circuit.GetRequiredService<BrowserTab>(), circuit.GetRequiredService<CarriedReads>(), _handler);

    /// <summary>A tab that is shown again is not current until its reads have ended.</summary>
    private sealed class ReadTracker(BrowserTab tab, CarriedReads carried, HttpMessageHandler inner)
        : DelegatingHandler(inner)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            if (request.Method == HttpMethod.Get)
            {
                tab.Track(ended.Task);
            }

            try
            {
                return await carried.SendAsync(request, stop => base.SendAsync(request, stop), cancellationToken)
                    .ConfigureAwait(false);
            }
            finally
            {
                ended.SetResult();
            }
        }
    }
}
