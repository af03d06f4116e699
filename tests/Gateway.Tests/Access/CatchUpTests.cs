using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Client;
using Quorate.Core.Raft;
using Quorate.Node.Access;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Access;

/// <summary>A gateway whose mirror is behind neither rejects a valid token nor accepts one from the past.</summary>
[Trait("Category", "Slow")]
public sealed class CatchUpTests : IAsyncLifetime
{
    private const string Tokens = "--Auth:Mode=Tokens";

    private readonly FakeSlowLinks _links = new();
    private ClusterFixture _cluster = null!;
    private QuorateClient _admin = null!;

    public async Task InitializeAsync()
    {
        _cluster = await ClusterFixture.StartAsync(Tokens);
        _admin = new QuorateClient(new HttpClient { BaseAddress = _cluster.Address }, _cluster.Token);
    }

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Directory_WhileTheLogIsReplayed_DecidesNothing()
    {
        var revoked = await _admin.IssueTokenAsync("admin");
        var halfway = _cluster.Cluster.AppliedIndex;
        await _admin.RevokeTokenAsync(revoked.Id);
        var valid = await _admin.IssueTokenAsync("admin");
        var end = _cluster.Cluster.AppliedIndex;
        await Eventually.HoldsAsync(() => _cluster.Leader.Host!.Status.LastIndex >= end);
        _links.StopAfter(halfway.Value);
        await using var client = new ClusterClient(_links.To(_cluster), new ClusterClientOptions());
        using var directory = new AccessDirectory(client, TimeProvider.System);
        await Eventually.HoldsAsync(() => client.AppliedIndex == halfway);

        Assert.True(directory.IsEmpty);
        Assert.Null(directory.Find(revoked.Token));

        _links.Resume(client);
        await Eventually.HoldsAsync(() => !directory.IsEmpty);
        Assert.NotNull(directory.Find(valid.Token));
        Assert.Null(directory.Find(revoked.Token));
    }

    [Fact]
    public async Task Token_IssuedAtAnotherGateway_Gets503UntilThisOneHasCaughtUp()
    {
        await using var lagging = await ClusterFixture.JoinAsync(_cluster, services => services.AddSingleton(_links.To(_cluster)), Tokens);
        lagging.UseProductionTimeout();
        _links.StopAfter(lagging.Cluster.AppliedIndex.Value);
        using var api = new ApiClient(lagging.Address, token: (await _admin.IssueTokenAsync("admin")).Token);

        (await api.GetAsync(Routes.Limits)).Problem(HttpStatusCode.ServiceUnavailable, ErrorCodes.NoQuorum);

        lagging.UseLongTimeout();
        _links.Resume(lagging.Cluster);
        (await api.GetAsync(Routes.Limits)).Ok();
        using var unknown = new ApiClient(lagging.Address, token: $"qrt_{new string('0', 16)}_{new string('a', 32)}");
        (await unknown.GetAsync(Routes.Limits)).Problem(HttpStatusCode.Unauthorized, ErrorCodes.Unauthorized);
    }

    /// <summary>A gateway reloads its mirror after a restore or a refound.</summary>
    [Fact]
    public async Task OpenRequests_WhileTheMirrorReloads_EndOnlyIfTheirTokenIsRevoked()
    {
        var (kept, revoked) = (await _admin.IssueTokenAsync("admin"), await _admin.IssueTokenAsync("admin"));
        await using var other = await ClusterFixture.JoinAsync(_cluster, services => services.AddSingleton(_links.To(_cluster)), Tokens);
        using var http = new HttpClient { BaseAddress = other.Address };
        using StreamReader keptWatch = await WatchAsync(kept.Token), revokedWatch = await WatchAsync(revoked.Token);
        var directory = other.Service<AccessDirectory>();
        var caller = directory.Find(kept.Token)!;

        _links.StopAfter(1);
        other.Cluster.Discard();
        await _admin.RevokeTokenAsync(revoked.Id);
        await Eventually.HoldsAsync(() =>
        {
            foreach (var link in other.Cluster.Links)
            {
                ((ILinkEvents)other.Cluster).OnStatus(link, link.Status!);
            }

            return other.Cluster.AppliedIndex.Value == 1;
        });
        var whileLoading = (directory.IsEmpty, directory.HasLostNothing(caller));
        _links.Resume(other.Cluster);
        await Eventually.HoldsAsync(() => other.Cluster.HasCaughtUp);
        (await other.Api.PutAsync(Routes.Key("k"), """{"value":"reloaded"}""")).Ok();

        Assert.True(await ShowsTheWriteAsync(keptWatch));
        await Assert.ThrowsAnyAsync<IOException>(() => ShowsTheWriteAsync(revokedWatch));
        Assert.Equal((true, true), whileLoading);

        // Not the client's watch, which would reconnect.
        async Task<StreamReader> WatchAsync(string token)
        {
            http.DefaultRequestHeaders.Authorization = new("Bearer", token);
            return new StreamReader(await http.GetStreamAsync($"{Routes.WatchKeys}?prefix=k"));
        }

        static async Task<bool> ShowsTheWriteAsync(StreamReader watch)
        {
            using var limit = new CancellationTokenSource(Eventually.Deadline);
            while (await watch.ReadLineAsync(limit.Token) is { } line)
            {
                if (line.Contains("reloaded", StringComparison.Ordinal))
                {
                    return true;
                }
            }

            return false;
        }
    }

    [Fact]
    public async Task Mirror_ThatFailsToApplyAnEntry_IsDiscardedAndLoadedAgain()
    {
        await using var client = new ClusterClient(_links.To(_cluster), new ClusterClientOptions());
        await Eventually.HoldsAsync(() => client.HasCaughtUp);
        _links.StopAfter(0);
        var (events, leader) = ((ILinkEvents)client, client.Leader!.Value.Link);

        // The mirror's lock is reentrant: holding it keeps real entries from coming between.
        Assert.Throws<FormatException>(() => client.Peek(state =>
        {
            events.OnEntries(leader, [new Entry(state.AppliedTerm, state.AppliedIndex.Next, state.Time, EntryKind.TermStart, default)]);
            return true;
        }));

        Assert.False(client.HasCaughtUp);
        events.OnStatus(leader, leader.Status!);
        _links.Resume(client);
        await Eventually.HoldsAsync(() => client.HasCaughtUp);
    }
}
