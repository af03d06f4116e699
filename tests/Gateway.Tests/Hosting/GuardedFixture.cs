using Quorate.Client;

namespace Quorate.Gateway.Tests.Hosting;

/// <summary>Two gateways of one cluster, at which callers sign in: one to set things up at, and one that asks for approvals.</summary>
public sealed class GuardedFixture : IAsyncLifetime
{
    /// <summary>The default collection. The three collections run in parallel, and should take about equally long.</summary>
    public const string Name = "two gateways with sign-in";

    /// <summary>The collection for tests that attach a real Redis, etcd or Kafka.</summary>
    public const string Servers = "two gateways with sign-in, for real servers";

    /// <summary>The collection for tests of job queues.</summary>
    public const string Jobs = "two gateways with sign-in, for job queues";

    private readonly List<HttpClient> _clients = [];

    public ClusterFixture Plain { get; private set; } = null!;

    public ClusterFixture Strict { get; private set; } = null!;

    /// <summary>At <see cref="Plain"/>.</summary>
    public QuorateClient Admin { get; private set; } = null!;

    /// <summary>Applies to both gateways.</summary>
    internal GatewayTime Time { get; } = new();

    /// <summary>As <c>Auth:Mode</c>.</summary>
    internal string Mode { get; init; } = "Tokens";

    /// <summary>Whether <see cref="Admin"/> sends its requests for an attached system to the two gateways in turn.</summary>
    internal bool Alternates { get; set; } = Environment.GetEnvironmentVariable("QUORATE_TEST_ALTERNATE") == "true";

    public async Task InitializeAsync()
    {
        Plain = await ClusterFixture.StartAsync(Time.Register, $"--Auth:Mode={Mode}");
        Strict = await ClusterFixture.JoinAsync(
            Plain, Time.Register, $"--Auth:Mode={Mode}", "--Auth:Groups:staff=operator",
            $"--Approvals:Operations={(Mode == "None" ? "" : "forceReleaseLock,purgeQueue,removeMember,resolveConflicts")}");
        _clients.Add(new HttpClient(new Alternation(this)) { BaseAddress = Plain.Address });
        Admin = new QuorateClient(_clients[^1], Plain.Token);
    }

    /// <summary>Gives both gateways their production deadlines until the result is disposed.</summary>
    public IDisposable UseProductionTimeouts()
    {
        Plain.UseProductionTimeout();
        Strict.UseProductionTimeout();
        return new LongTimeoutsAgain(this);
    }

    /// <summary>Makes an account, and answers a token of it that both gateways know.</summary>
    public async Task<string> TokenAsync(string name, params string[] roles)
    {
        await Admin.PutAccountAsync(name, roles);
        return (await Admin.IssueTokenAsync(name)).Token;
    }

    /// <summary>At <see cref="Strict"/>.</summary>
    public async Task<QuorateClient> SomebodyAsync(string name, params string[] roles) => At(Strict, await TokenAsync(name, roles));

    public QuorateClient At(ClusterFixture gateway, string token)
    {
        _clients.Add(new HttpClient { BaseAddress = gateway.Address });
        return new QuorateClient(_clients[^1], token);
    }

    public static async Task RefusedAsync(string code, Task act) => Assert.Equal(code, (await Assert.ThrowsAsync<QuorateException>(() => act)).Code);

    public async Task DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        await Strict.DisposeAsync();
        await Plain.DisposeAsync();
    }

    private sealed class LongTimeoutsAgain(GuardedFixture gateways) : IDisposable
    {
        public void Dispose()
        {
            gateways.Plain.UseLongTimeout();
            gateways.Strict.UseLongTimeout();
        }
    }

    private sealed class Alternation(GuardedFixture gateways) : HttpClientHandler
    {
        private int _requests;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            // The system itself is added and removed at the gateway whose polls the tests inspect.
            var path = request.RequestUri!.AbsolutePath;
            var isForSystem = path.StartsWith(Routes.Systems + "/", StringComparison.Ordinal)
                && path.IndexOf('/', Routes.Systems.Length + 1) > 0;
            if (gateways.Alternates && isForSystem)
            {
                request.Headers.Add(JoinedGateways.NoWaitHeader, "true");
            }

            if (gateways.Alternates && isForSystem && Interlocked.Increment(ref _requests) % 2 == 0)
            {
                request.RequestUri = new(gateways.Strict.Address, request.RequestUri.PathAndQuery);
            }

            return base.SendAsync(request, cancellationToken);
        }
    }
}

[CollectionDefinition(GuardedFixture.Name)]
public sealed class GuardedCollection : ICollectionFixture<GuardedFixture>;

[CollectionDefinition(GuardedFixture.Servers)]
public sealed class GuardedServersCollection : ICollectionFixture<GuardedFixture>;

[CollectionDefinition(GuardedFixture.Jobs)]
public sealed class GuardedJobsCollection : ICollectionFixture<GuardedFixture>;
