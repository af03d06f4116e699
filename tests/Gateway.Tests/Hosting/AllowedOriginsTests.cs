using System.Net;
using Microsoft.Extensions.Configuration;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Hosting;

public sealed class AllowedOriginsTests(AllowedOriginsTests.Cluster fixture) : IClassFixture<AllowedOriginsTests.Cluster>
{
    private const string Allowed = "https://wiki.example.org:8443";

    private static readonly (string, string)[] FromThere = [("Origin", Allowed), ("Sec-Fetch-Site", "cross-site")];

    private readonly ClusterFixture _cluster = fixture.Gateway;

    public sealed class Cluster() : ConfiguredCluster("--Cluster:Embedded:Nodes=1", $"--Gateway:AllowedOrigins=http://other.example.org, {Allowed}/");

    [Fact]
    public async Task AllowedOrigin_MayActAndReadTheAnswer()
    {
        var written = (await _cluster.Api.PutAsync(Routes.Key("k"), """{"value":1}""", FromThere)).Ok();
        var refused = (await _cluster.Api.PutAsync(Routes.Key("k"), "{", FromThere)).Problem(HttpStatusCode.BadRequest, ErrorCodes.MalformedBody, "body");
        (await _cluster.Api.SendAsync(HttpMethod.Get, Routes.Kv, null, ("Host", "wiki.example.org"))).Ok();
        (await _cluster.Api.PutAsync(Routes.Key("k"), """{"value":1}""", ("Origin", "https://wiki.example.org"))).Problem(HttpStatusCode.Forbidden, ErrorCodes.ForeignOrigin);

        Assert.Equal([Allowed], written.Headers.GetValues("Access-Control-Allow-Origin"));
        Assert.Equal([Allowed], refused.Headers.GetValues("Access-Control-Allow-Origin"));
    }

    [Fact]
    public async Task AllowedOrigin_AsksBefore_IsToldWhatItMayDo()
    {
        var answer = await _cluster.Api.SendAsync(
            HttpMethod.Options, Routes.Key("k"), null,
            [.. FromThere, ("Access-Control-Request-Method", "PUT"), ("Access-Control-Request-Headers", "content-type,if-match")]);

        Assert.Equal(HttpStatusCode.NoContent, answer.Status);
        Assert.Equal([Allowed], answer.Headers.GetValues("Access-Control-Allow-Origin"));
        Assert.Contains("PUT", answer.Headers.GetValues("Access-Control-Allow-Methods").Single(), StringComparison.Ordinal);
        Assert.Contains("if-match", answer.Headers.GetValues("Access-Control-Allow-Headers").Single(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("*")]
    [InlineData("null")]
    [InlineData("wiki.example.org")]
    [InlineData("https://*")]
    [InlineData("https://wiki.example.org/page")]
    [InlineData("file:///home")]
    public void Read_WhatIsNoOrigin_IsSaidWithItsKey(string origin)
    {
        var errors = new List<string>();
        var configuration = new ConfigurationBuilder().AddInMemoryCollection([new("Gateway:AllowedOrigins", origin)]).Build();

        Assert.Empty(AllowedOrigins.Read(configuration, errors));
        Assert.StartsWith("Gateway:AllowedOrigins must be", Assert.Single(errors), StringComparison.Ordinal);
    }
}
