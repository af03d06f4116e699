using System.Text.Json;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;

namespace Quorate.Gateway.Tests.Access;

/// <summary>Two regions whose callers sign in, for all tests that only add accounts and names of their own.</summary>
public sealed class PermissionCluster() : ConfiguredCluster("--Auth:Mode=Tokens", "--Auth:FailuresPerMinute=1000000", "--Regions:Embedded=eu,us")
{
    /// <summary>The token of a new account.</summary>
    public async Task<string> TokenAsync(params string[] roles)
    {
        var account = Routes.Account(Guid.NewGuid().ToString());
        (await Gateway.Api.PutAsync(account, JsonSerializer.Serialize(new { roles }))).Ok();
        return (await Gateway.Api.PostAsync($"{account}/tokens", "{}"))["token"].GetString()!;
    }

    public async Task<ApiClient> AsAsync(params string[] roles) => new(Gateway.Address, token: await TokenAsync(roles));

    /// <summary>Somebody with one grant.</summary>
    public async Task<ApiClient> WithAsync(string area, string level, string prefix)
    {
        var role = Guid.NewGuid().ToString();
        (await Gateway.Api.PutAsync(Routes.Role(role), $$"""{"grants":[{"area":"{{area}}","level":"{{level}}","prefix":"{{prefix}}"}]}""")).Ok();
        return await AsAsync(role);
    }

    /// <summary>The first message of a live topic; null when it is refused.</summary>
    public Task<string?> SnapshotAsync(string token, string topic) => SnapshotAsync(token, topic, "eu");

    public async Task<string?> SnapshotAsync(string token, string topic, string region)
    {
        await using var hub = new HubConnectionBuilder().WithUrl(new Uri(Gateway.Address, $"{Routes.Hub}?region={region}"), options => options.AccessTokenProvider = () => Task.FromResult<string?>(token)).Build();
        await hub.StartAsync();
        try
        {
            return (await hub.StreamAsync<JsonElement>("Subscribe", new[] { topic }, null).FirstAsync()).GetRawText();
        }
        catch (HubException refused) when (refused.Message.Contains("no permission to read", StringComparison.Ordinal))
        {
            return null;
        }
    }
}

[CollectionDefinition(nameof(PermissionCluster))]
public sealed class PermissionCollection : ICollectionFixture<PermissionCluster>;
