using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Quorate.Server.Platform.Api;
using Quorate.Server.Platform.Api.Retries;

namespace Quorate.Gateway.Tests.Api;

/// <summary>The <c>Idempotency-Key</c> of writes that are not one log entry, and of results that were evicted.</summary>
[Collection(ClusterCollection.Name)]
public sealed class IdempotencyTests(ClusterFixture cluster)
{
    private readonly string _name = Guid.NewGuid().ToString("N");

    private (string, string) Key => (Headers.IdempotencyKey, _name);

    [Theory]
    [InlineData(10)]
    [InlineData(1_500_000)]
    public async Task RepeatedUpload_ReturnsTheFirstResponse_AndKeepsALaterBlob(int size)
    {
        var create = ("If-None-Match", "*");
        var first = (await UploadAsync(new string('a', size), Key, create)).Ok(HttpStatusCode.Created);
        (await UploadAsync("later")).Ok();

        var retry = (await UploadAsync(new string('a', size), Key, create)).Ok(HttpStatusCode.Created);
        var other = await UploadAsync(new string('b', size), Key, create);

        Assert.Equal(first.Text, retry.Text);
        other.Problem(HttpStatusCode.UnprocessableEntity, ErrorCodes.IdempotencyKeyReused, Headers.IdempotencyKey);
        Assert.Equal("later", (await cluster.Api.GetAsync(Routes.Blob(_name))).Text);
    }

    [Theory]
    [InlineData("tokens", false)]
    [InlineData("tokens", true)]
    [InlineData("invitations", false)]
    public async Task Retry_ThatWouldIssueAnotherSecret_IsRecognized_AndIssuesNone(string kind, bool isNumbered)
    {
        var api = cluster.Api;
        var account = Routes.Account(_name);
        (await api.PutAsync(account, """{"roles":["viewer"]}""")).Ok();
        (string, string)[] headers = [Key];
        if (isNumbered)
        {
            var session = (await api.PostAsync(Routes.Sessions, """{"ttlMs":60000}""")).Ok(HttpStatusCode.Created);
            headers = [(Headers.SessionId, session["id"].GetString()!), (Headers.Sequence, "1")];
        }

        (await api.PostAsync($"{account}/{kind}", "{}", headers)).Ok();
        var before = (await api.GetAsync(account)).Ok();
        var retry = await api.PostAsync($"{account}/{kind}", "{ }", headers);
        var other = await api.PostAsync($"{account}/tokens", """{"purpose":"other"}""", headers);

        Assert.Equal(ErrorCodes.ResultUnavailable, retry["code"].GetString());
        Assert.Equal(ErrorCodes.IdempotencyKeyReused, other["code"].GetString());
        Assert.Equal(before.Text, (await api.GetAsync(account)).Ok().Text);
        (await api.DeleteAsync(account)).Ok();
    }

    [Fact]
    public async Task Retry_OfAMergedDefinition_IsRecognized_WhateverHappenedToTheOmittedSettings()
    {
        var api = cluster.Api;
        var limit = $"{Routes.Limits}/{_name}";
        (await api.PutAsync(limit, """{"permits":1,"windowMs":1000}""")).Ok();
        var first = (await PutAsync(2)).Ok();
        Assert.Equal(first.Text, (await PutAsync(2)).Ok().Text);

        (await api.PutAsync(limit, """{"permits":3,"windowMs":5000}""")).Ok();
        (await PutAsync(2)).Problem(HttpStatusCode.Conflict, ErrorCodes.ResultUnavailable, Headers.IdempotencyKey);
        (await PutAsync(4))
            .Problem(HttpStatusCode.UnprocessableEntity, ErrorCodes.IdempotencyKeyReused, Headers.IdempotencyKey);
        Assert.Equal(3, (await api.GetAsync(limit)).Ok()["permits"].GetInt32());

        (await api.DeleteAsync(limit)).Ok();
        (await PutAsync(2)).Problem(HttpStatusCode.Conflict, ErrorCodes.ResultUnavailable, Headers.IdempotencyKey);

        Task<Answer> PutAsync(int permits) => api.PutAsync(limit, $$"""{"permits":{{permits}}}""", Key);
    }

    [Fact]
    public async Task PartOfAnUpload_RejectsAKey()
    {
        var part = new ByteArrayContent(new byte[1]) { Headers = { ContentRange = new(0, 0, 1) } };

        var answer = await cluster.Api.SendAsync(HttpMethod.Put, Routes.Blob(_name), part, Key);

        answer.Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, Headers.IdempotencyKey);
    }

    [Fact]
    public async Task StoredResponse_IsReturnedToARetry_ButAnErrorIsNot()
    {
        var limit = $"{Routes.Limits}/{_name}";
        (await AcquireAsync("""{"permits":1}""", Key)).Problem(HttpStatusCode.NotFound, ErrorCodes.LimitNotFound);
        (await cluster.Api.PutAsync(limit, """{"permits":1,"windowMs":3600000}""")).Ok();

        var first = (await AcquireAsync("""{"permits":1}""", Key)).Ok();
        var retry = (await AcquireAsync("""{ "permits": 1 }""", Key)).Ok();

        Assert.Equal(first.Text, retry.Text);
        (await AcquireAsync("{}")).Problem(HttpStatusCode.TooManyRequests, ErrorCodes.RateLimited);
        (await AcquireAsync("{}", (Headers.SessionId, "1"), (Headers.Sequence, "1")))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, Headers.Sequence);

        Task<Answer> AcquireAsync(string body, params (string, string)[] headers) =>
            cluster.Api.PostAsync($"{limit}/acquire", body, headers);
    }

    [Fact]
    public async Task Attempt_ThatFailsAtAnUnknownPoint_IsNotRepeated()
    {
        var context = new DefaultHttpContext { RequestServices = cluster.Service<IServiceProvider>() };
        context.Request.Headers[Headers.IdempotencyKey] = _name;
        var attempts = 0;

        await Assert.ThrowsAsync<IOException>(WriteAsync);
        var refusal = await Assert.ThrowsAsync<Quorate.Server.Platform.Api.Problems.RefusedRequestException>(WriteAsync);

        Assert.Equal((ErrorCodes.ResultUnavailable, 1), (refusal.Problem.Kind.Code, attempts));

        Task WriteAsync() => IdempotentWrite.RunAsync<string>(context, [], Fail, _ => true);

        Task<string> Fail(string? earlier)
        {
            attempts++;
            throw new IOException();
        }
    }

    [Fact]
    public async Task FullTable_GivesBackpressure_AndRefusesARetryWhoseResultIsGone()
    {
        const int Quota = 1 << 20;
        await using var small = await ClusterFixture.StartAsync($"--Cluster:QuotaBytes={Quota}");
        await Eventually.HoldsAsync(() => Task.FromResult(small.Cluster.Peek(state => state.Quota.Bytes) == Quota));
        (await AddAsync("first")).Ok();

        var memo = new Core.StateMachine.GatewayRecords.GatewayMemo(default, default);
        for (var round = 0; round < 12; round++)
        {
            await Task.WhenAll(Enumerable.Range(1000 * round, 1000)
                .Select(i => small.Cluster.ExecuteAsync(memo, new(IdempotencyKey: $"{i}"), CancellationToken.None)));
        }

        (await AddAsync("first")).Problem(HttpStatusCode.Conflict, ErrorCodes.ResultUnavailable, Headers.IdempotencyKey);
        var full = (await AddAsync("second")).Problem(HttpStatusCode.TooManyRequests, ErrorCodes.Overloaded);
        Assert.InRange(full.Headers.RetryAfter!.Delta!.Value.TotalSeconds, 1, 121);
        Assert.Equal(1, (await small.Api.GetAsync($"{Routes.Counters}/c")).Ok()["value"].GetInt32());

        Task<Answer> AddAsync(string key) =>
            small.Api.PostAsync($"{Routes.Counters}/c/add", """{"delta":1}""", (Headers.IdempotencyKey, key));
    }

    private Task<Answer> UploadAsync(string text, params (string, string)[] headers) =>
        cluster.Api.SendAsync(
            HttpMethod.Put, Routes.Blob(_name), new ByteArrayContent(Encoding.UTF8.GetBytes(text)), headers);
}
