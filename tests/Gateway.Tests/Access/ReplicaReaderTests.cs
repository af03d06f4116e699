using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Client;
using Quorate.Server.Platform.Api.Problems;
using Quorate.Server.Replication.ReadReplicas;

namespace Quorate.Gateway.Tests.Access;

public sealed class ReplicaReaderTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-readers-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Outage_KeepsTheLastPermissions_AlsoAfterARestart()
    {
        await using var source = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Cluster:Embedded:Nodes=1");
        using var http = new HttpClient { BaseAddress = source.Address };
        var ownToken = source.Token!;
        var admin = new QuorateClient(http, ownToken);
        var clock = new SettableClock { Now = DateTimeOffset.UtcNow };
        using var readers = Start();
        var kept = await IssueAsync("kept");
        var revoked = await IssueAsync("revoked");
        var expiring = await IssueAsync("expiring", TimeSpan.FromHours(1));
        var unseen = await IssueAsync("unseen");
        foreach (var token in (string[])[kept, revoked, expiring])
        {
            Assert.Equal(["viewer"], (await readers.RightsOfAsync(token, default)).View.Roles);
        }

        await admin.DeleteAccountAsync("revoked");
        await admin.PutAccountAsync("kept", ["developer"]);
        await readers.CheckAllAsync(default);
        Assert.Equal(ErrorCodes.Unauthorized, await RefusalAsync(readers, revoked));

        await source.RestartAfterAsync(async () =>
        {
            clock.Now += TimeSpan.FromHours(2);
            using var restarted = Start();
            foreach (var replica in (ReplicaReaders[])[readers, restarted])
            {
                await replica.CheckAllAsync(default);
                Assert.Equal(["developer"], (await replica.RightsOfAsync(kept, default)).View.Roles);
                foreach (var token in (string[])[revoked, expiring, unseen])
                {
                    Assert.Equal(ErrorCodes.NoQuorum, await RefusalAsync(replica, token));
                }
            }
        });

        Assert.DoesNotContain(kept.Split('_')[^1], await File.ReadAllTextAsync(Path.Combine(_directory, "readers.json")));

        ReplicaReaders Start() => new(http.BaseAddress, ownToken, _directory, clock, NullLogger.Instance);

        async Task<string> IssueAsync(string account, TimeSpan? ttl = null)
        {
            await admin.PutAccountAsync(account, ["viewer"]);
            return (await admin.IssueTokenAsync(account, timeToLive: ttl)).Token;
        }

        static async Task<string> RefusalAsync(ReplicaReaders replica, string token) =>
            (await Assert.ThrowsAsync<RefusedRequestException>(() => replica.RightsOfAsync(token, default))).Problem.Kind.Code;
    }
}
