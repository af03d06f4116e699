using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Core.StateMachine.Formats;
using Quorate.Node.Access;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Compatibility;

/// <summary>A gateway with sign-in on a given data directory.</summary>
internal sealed class CompatibilityGateway : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly List<IDisposable> _clients = [];

    private CompatibilityGateway(WebApplication app) => _app = app;

    /// <summary>Uses the name <c>localhost</c>, because a passkey belongs to a host name.</summary>
    public Uri Address => new UriBuilder(_app.Urls.First()) { Host = "localhost" }.Uri;

    public IServiceProvider Services => _app.Services;

    public string Token => Services.GetRequiredService<OwnToken>().Value!;

    public static async Task<CompatibilityGateway> StartAsync(string directory, TimeProvider time, params string[] settings)
    {
        string[] arguments = ["--urls=http://127.0.0.1:0", $"--Cluster:DataDirectory={directory}", .. settings];
        var builder = GatewayApplication.CreateBuilder(
            TestTiming.WithDefaults(arguments, ClusterFixture.LongElections));
        ErrorLog.ReplaceConsole(builder.Logging);
        builder.Services.AddSingleton(time);
        var app = builder.BuildGateway();
        app.Services.GetRequiredService<RegionSet>().Start();
        await app.StartAsync();
        ClusterFixture.StartElections(app.Services);
        app.Services.GetRequiredService<OwnAddress>().Set(app.Urls);
        return new CompatibilityGateway(app);
    }

    /// <summary>Also waits for the raise of the log format, unless that needs a vote.</summary>
    public Task AwaitQuorumAsync()
    {
        var cluster = Services.GetRequiredService<ClusterClient>();
        return Eventually.HoldsAsync(() => cluster.Leader is { } leader
            && cluster.Peek(state => state.Formats.Version == FormatTable.Newest || state.Consortium.IsFounded)
            && cluster.Peek(state => state.AppliedTerm == leader.Term)
            && Services.GetRequiredService<OwnToken>().Value is not null);
    }

    public ApiClient Api(string token) => Own(new ApiClient(Address, token: token));

    /// <summary>Neither follows redirects nor keeps cookies, which it would expire by the real clock.</summary>
    public HttpClient Browser() => Own(new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false })
    {
        BaseAddress = Address,
        DefaultRequestHeaders = { { "Origin", Address.GetLeftPart(UriPartial.Authority) } },
    });

    public async ValueTask DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private T Own<T>(T client)
        where T : IDisposable
    {
        _clients.Add(client);
        return client;
    }
}
