using System.Text.Json;
using Microsoft.AspNetCore.SignalR.Client;
using Quorate.Client;
using Quorate.Gateway.Tests.Systems;

namespace Quorate.Gateway.Tests.RedisData;

/// <summary>Attaches real servers to the shared gateways, and removes both after the test.</summary>
public abstract class RedisDataTestBase(GuardedFixture gateways) : IAsyncLifetime
{
    protected const string Page = DocumentedPermissions.Systems;

    protected static readonly string[] All = ["get", "set", "delete", "cas", "pubsub", "lock", "produce", "consume", "tail"];

    private readonly Stack<IAsyncDisposable> _owned = [];

    protected GuardedFixture Gateways => gateways;

    protected QuorateClient Client => gateways.Admin;

    protected ApiClient Api => gateways.Plain.Api;

    protected CancellationToken Deadline { get; } = new CancellationTokenSource(3 * Eventually.Deadline).Token;

    /// <summary>The system that was attached last.</summary>
    protected string Name => Attached.Name;

    private protected Fronted Attached { get; private set; } = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        while (_owned.TryPop(out var each))
        {
            await each.DisposeAsync();
        }
    }

    protected static JsonElement Json(object? value) => JsonSerializer.SerializeToElement(value);

    protected static Task RefusedAsync(string code, Task act) => GuardedFixture.RefusedAsync(code, act);

    protected static async Task<T> NextAsync<T>(IAsyncEnumerator<T> events, Predicate<T> wanted)
    {
        do
        {
            Assert.True(await events.MoveNextAsync());
        }
        while (!wanted(events.Current));
        return events.Current;
    }

    protected T Own<T>(T resource)
        where T : IAsyncDisposable
    {
        _owned.Push(resource);
        return resource;
    }

    /// <summary>Attaches a new server with every capability, and exactly the documented ACL rules.</summary>
    private protected async Task<RedisServer> StartAsync(string program = RedisServer.Program, string path = "", params string[] settings)
    {
        var redis = Own(await RedisServer.LaunchAsync(program, settings));
        await AttachAsync(await redis.GrantAsync(Page, ["Monitor", .. All]) + path);
        return redis;
    }

    protected async Task AttachAsync(string address, string? allow = null) =>
        Attached = Own(await Fronted.AddAsync(gateways, $"redis://{address}?allow={allow ?? string.Join(',', All)}"));

    protected async Task<QuorateClient> SecondGatewayAsync()
    {
        await Fronted.ReadByAsync(gateways, gateways.Strict, Name);
        return gateways.At(gateways.Strict, gateways.Plain.Token!);
    }

    protected async Task<HubConnection> HubAsync(string? token = null)
    {
        var hub = Own(new HubConnectionBuilder()
            .WithUrl(new Uri(gateways.Plain.Address, Routes.Hub), options => options.AccessTokenProvider = () => Task.FromResult(token ?? gateways.Plain.Token))
            .Build());
        await hub.StartAsync();
        return hub;
    }

    protected Task<SystemValueWritten> SetAsync(string key, object value) => Client.SetSystemValueAsync(Name, key, new(Json(value)));

    protected async Task<string?> GetAsync(string key) => (await Client.GetSystemValueAsync(Name, key))?.Value.ToString();

    /// <summary>Returns after the subscription is confirmed.</summary>
    protected async Task<IAsyncEnumerator<SystemChannelEvent>> SubscribeAsync(string channel)
    {
        var events = Own(Client.SubscribeToChannelAsync(Name, channel, cancellation: Deadline).GetAsyncEnumerator());
        Assert.Empty((await NextAsync(events, _ => true)).Messages);
        return events;
    }

    protected async Task<string[]> ProduceAsync(string stream, params string[] values)
    {
        var response = await Client.ProduceRecordsAsync(Name, stream, Array.ConvertAll(values, value => new NewRecord(Json(value))));
        return [.. response.Results.Select(result => result.Position ?? throw new InvalidOperationException(result.Error))];
    }
}
