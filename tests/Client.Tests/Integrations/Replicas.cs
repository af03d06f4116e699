using Microsoft.Extensions.DependencyInjection;

namespace Quorate.Client.Tests.Integrations;

/// <summary>Replicas of an application over a cluster in memory that the test has for itself.</summary>
public abstract class Replicas : IAsyncLifetime
{
    private readonly ServiceProvider _cluster = new ServiceCollection().AddQuorateInMemory().BuildServiceProvider();
    private readonly List<ServiceProvider> _started = [];

    protected QuorateClient Client => _cluster.GetRequiredService<QuorateClient>();

    /// <summary>A client of a gateway that is dead.</summary>
    protected QuorateClient Dead => Start<QuorateClient>(services => services.AddQuorate("http://127.0.0.1:1", options => options.RetryFor = TimeSpan.Zero));

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var provider in _started.Append(_cluster))
        {
            await provider.DisposeAsync();
        }
    }

    protected T Start<T>(Action<IServiceCollection> add)
        where T : notnull
    {
        var services = new ServiceCollection().AddLogging().AddSingleton(_ => Client);
        add(services);
        _started.Add(services.BuildServiceProvider());
        return _started[^1].GetRequiredService<T>();
    }

    /// <summary>A client whose requests fail while the line is cut.</summary>
    protected QuorateClient Over(Func<HttpRequestMessage, bool> isCut)
    {
        var http = _cluster.GetRequiredKeyedService<HttpClient>(nameof(Quorate));
        return new(new HttpClient(new Line(http, isCut)) { BaseAddress = http.BaseAddress });
    }

    private sealed class Line(HttpClient http, Func<HttpRequestMessage, bool> isCut) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) => isCut(request)
            ? throw new HttpRequestException("The line is cut.")
            : http.SendAsync(new(request.Method, request.RequestUri) { Content = request.Content }, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
    }
}
