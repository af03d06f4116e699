using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.SignalR.Client;
using Quorate.Contracts;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Access;

[Trait("Category", "Slow")]
public sealed class RequestLimitsTests
{
    private const string Here = "203.0.113.7";
    private const string Elsewhere = "203.0.113.8";

    /// <summary>This machine is the proxy: it is believed by default, and a stranger where others are named.</summary>
    [Theory]
    [InlineData("127.0.0.0/8", HttpStatusCode.Unauthorized)]
    [InlineData("10.0.0.0/8", HttpStatusCode.TooManyRequests)]
    public async Task Failures_OfOneAddress_AreLimitedForWhoeverFailsThere(string proxies, HttpStatusCode elsewhere)
    {
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Auth:FailuresPerMinute=2", "--Gateway:BehindProxy=true", $"--Gateway:Proxies={proxies}");
        using var stranger = new ApiClient(cluster.Address, token: "qrt_1_1");
        for (var i = 0; i < 2; i++)
        {
            Assert.Equal(HttpStatusCode.Unauthorized, (await AskAsync(stranger, Here)).Status);
        }

        var refused = await AskAsync(stranger, Here);

        Assert.Equal((HttpStatusCode.TooManyRequests, ErrorCodes.Overloaded), (refused.Status, refused["code"].GetString()));
        Assert.True(refused.Headers.RetryAfter!.Delta > TimeSpan.FromSeconds(1));
        Assert.Equal(elsewhere, (await AskAsync(stranger, Elsewhere)).Status);
        Assert.Equal(HttpStatusCode.OK, (await AskAsync(cluster.Api, Here)).Status);
    }

    [Fact]
    public async Task Requests_OfOneAccount_AreLimitedForItAlone()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Auth:RequestsPerSecond=5");
        (await cluster.Api.PutAsync(Routes.Account("busy"), """{"roles":["viewer"]}""")).Ok();
        using var busy = new ApiClient(cluster.Address, token: (await cluster.Api.PostAsync($"{Routes.Account("busy")}/tokens", "{}"))["token"].GetString());

        var answers = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => busy.GetAsync(Routes.Identity)));

        Assert.Contains(answers, answer => answer.Status == HttpStatusCode.OK);
        Assert.All(answers.Where(answer => answer.Status != HttpStatusCode.OK), answer => Assert.Equal((HttpStatusCode.TooManyRequests, "1"), (answer.Status, answer.Headers.RetryAfter!.ToString())));
        Assert.Contains(answers, answer => answer.Status == HttpStatusCode.TooManyRequests);
        Assert.Equal(HttpStatusCode.OK, (await cluster.Api.GetAsync(Routes.Identity)).Status);
    }

    [Fact]
    public async Task RefusalsAndStepsOfSigningIn_AreLimitedToo()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Auth:RequestsPerSecond=5");
        (await cluster.Api.PutAsync(Routes.Account("idle"), """{"roles":[]}""")).Ok();
        using var idle = new ApiClient(cluster.Address, token: (await cluster.Api.PostAsync($"{Routes.Account("idle")}/tokens", "{}"))["token"].GetString());
        using var stranger = new HttpClient { BaseAddress = cluster.Address };

        Assert.Contains(await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => idle.GetAsync(Routes.Kv))), answer => answer.Status == HttpStatusCode.TooManyRequests);
        Assert.True(await AsyncEnumerable.Range(0, 2000).AnyAsync(async (_, cancel) =>
            (await stranger.PostAsync(Routes.SignInPasskey + Routes.PasskeyOptions, null, cancel)).StatusCode == HttpStatusCode.TooManyRequests));
    }

    [Fact]
    public async Task WhatIsOpenToAll_IsLimitedForAnAddress_ButNotTheProbes()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Auth:RequestsPerSecond=5");
        using var stranger = new HttpClient { BaseAddress = cluster.Address };

        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.TooManyRequests], await FloodAsync(Routes.OpenApi));
        Assert.Contains(HttpStatusCode.TooManyRequests, await FloodAsync("/nothing.js"));
        Assert.Equal([HttpStatusCode.OK], await FloodAsync(Routes.Live));

        async Task<IEnumerable<HttpStatusCode>> FloodAsync(string path) =>
            (await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => stranger.SendAsync(new(HttpMethod.Head, path))))).Select(answer => answer.StatusCode).Distinct().Order();
    }

    [Theory]
    [InlineData(20, "request rate limit")]
    [InlineData(100_000, "at most 256 subscriptions")]
    public async Task Subscriptions_OfOneConnection_AreLimited_UntilSomeEnd(int perSecond, string refusal)
    {
        await using var cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", $"--Auth:RequestsPerSecond={perSecond}");
        await using var hub = new HubConnectionBuilder()
            .WithUrl(new Uri(cluster.Address, Routes.Hub), options => options.AccessTokenProvider = () => Task.FromResult(cluster.Service<Quorate.Server.Platform.Hosting.OwnToken>().Value)).Build();
        await hub.StartAsync();
        using var end = new CancellationTokenSource();

        Assert.Contains(await Task.WhenAll(Enumerable.Range(0, 257).Select(_ => SubscribeAsync(end.Token))), said => said?.Contains(refusal, StringComparison.Ordinal) == true);

        await end.CancelAsync();
        await Eventually.HoldsAsync(async () => await SubscribeAsync(default) is null);

        async Task<string?> SubscribeAsync(CancellationToken cancel) =>
            (await Record.ExceptionAsync(async () => await (await hub.StreamAsChannelAsync<JsonElement>("Subscribe", new[] { Topics.Locks }, null, cancel)).ReadAsync(cancel)))?.GetBaseException().Message;
    }

    private static Task<Answer> AskAsync(ApiClient client, string from) => client.SendAsync(HttpMethod.Get, Routes.Identity, null, ("X-Forwarded-For", from));
}
