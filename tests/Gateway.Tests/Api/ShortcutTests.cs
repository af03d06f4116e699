using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Quorate.Gateway.Api;
using Quorate.Gateway.Locks;

namespace Quorate.Gateway.Tests.Api;

/// <summary>A shortcut must be indistinguishable from the framework's binding and the serializer.</summary>
public sealed class ShortcutTests
{
    private static readonly string[] Members =
        ["owner", "Owner", "own\\u0065r", "mode", "ttlMs", "waitMs", "sessionId", "fencingToken", "permits", "take", "x"];

    private static readonly string[] Values =
    [
        "\"a\"", "\"\"", "\"é\\n\\u00e9\"", "\"\\ud800\"", "\"7\"", "7", "-0", "7.0", "1e3", "9223372036854775808",
        "null", "true", "{}", "[7]", "7,", "7}", "",
    ];

    [Theory]
    [InlineData(true, false, StatusCodes.Status202Accepted)]
    [InlineData(false, false, StatusCodes.Status204NoContent)]
    [InlineData(true, true, StatusCodes.Status204NoContent)]
    public async Task Shortcut_IsTaken_UnlessItDeclinesOrTheEndpointHasAFilter(bool isUsual, bool hasFilter, int status)
    {
        await using var app = WebApplication.CreateSlimBuilder().Build();
        var group = app.MapGroup("");
        group.MapLazily(HttpMethods.Get, "/", () => Results.NoContent()).WithShortcut(_ => isUsual ? Results.Accepted() : null);
        _ = hasFilter ? group.AddEndpointFilter((call, next) => next(call)) : group;
        var context = new DefaultHttpContext { RequestServices = app.Services };

        await ((IEndpointRouteBuilder)app).DataSources.Single().Endpoints.Single().RequestDelegate!(context);

        Assert.Equal(status, context.Response.StatusCode);
    }

    [Fact]
    public void LockBodies_OfTheClient_ArePlain()
    {
        var (acquire, renew, release) = (new AcquireLockRequest("me", "shared", 1, 2, "3"), new RenewLockRequest("me", 4, 5), new ReleaseLockRequest("me", 6));

        Assert.Equal(acquire, Read(acquire)?.Acquire);
        Assert.Equal(renew, Read(renew)?.Renew);
        Assert.Equal(release, Read(release)?.Release);

        static PlainLockBody? Read(object request) => PlainLockBody.TryRead(RequestWith(JsonSerializer.Serialize(request, ContractJson.Options)));
    }

    [Fact]
    public async Task LockBody_IsReadAsTheSerializerReadsIt_OrLeftUnread()
    {
        string[] members = [.. from member in Members from value in Values select $"\"{member}\":{value}"];
        string[] bodies = ["null", "[]", "{}", "{", .. members.SelectMany(member => (string[])[$"{{{member}}}", $"{{\"owner\":\"me\",{member}}}"])];
        foreach (var json in bodies)
        {
            var context = RequestWith(json);
            if (PlainLockBody.TryRead(context) is { } body)
            {
                Assert.Equal(JsonSerializer.Deserialize<AcquireLockRequest>(json, ContractJson.Options), body.Acquire);
                Assert.Equal(JsonSerializer.Deserialize<RenewLockRequest>(json, ContractJson.Options), body.Renew);
                Assert.Equal(JsonSerializer.Deserialize<ReleaseLockRequest>(json, ContractJson.Options), body.Release);
            }
            else
            {
                Assert.Equal(json, Encoding.UTF8.GetString((await context.Request.BodyReader.ReadAsync()).Buffer));
            }
        }
    }

    [Fact]
    public async Task FrequentResponses_HaveTheSerializersBytes()
    {
        const string Text = "é<\"\\\n😀";
        var time = DateTimeOffset.FromUnixTimeMilliseconds(1_800_000_000_120);

        await AssertSameAsync(new AcquireLockResponse(Text, Text, "shared", long.MaxValue, time, time, 2, 3));
        await AssertSameAsync(new AcquireLockResponse("a", "b", "exclusive", 1, time, null, 1));
        await AssertSameAsync(new RenewLockResponse(Text, Text, 1, null));
        await AssertSameAsync(new ReleaseLockResponse(Text, Text, 0));
        await AssertSameAsync(new PutKeyResponse(Text, 1, Created: false));
    }

    private static async Task AssertSameAsync<T>(T response)
    {
        using var written = new MemoryStream();
        var context = new DefaultHttpContext { Response = { Body = written } };
        await new Answer<T>(response).ExecuteAsync(context);
        await context.Response.BodyWriter.FlushAsync();

        Assert.NotNull(FrequentResponses.Default.GetTypeInfo(typeof(T)));
        Assert.Equal(JsonSerializer.Serialize(response, ContractJson.Options), Encoding.UTF8.GetString(written.ToArray()));
    }

    private static DefaultHttpContext RequestWith(string json)
    {
        var bytes = Encoding.UTF8.GetBytes(json);
        var context = new DefaultHttpContext { Request = { ContentType = "application/json", ContentLength = bytes.Length } };
        context.Features.Set<IRequestBodyPipeFeature>(new ArrivedBody(PipeReader.Create(new ReadOnlySequence<byte>(bytes))));
        return context;
    }

    private sealed record ArrivedBody(PipeReader Reader) : IRequestBodyPipeFeature;
}
