using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Kv;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Node.Access;
using Quorate.Server.Platform.Api.Binding;

namespace Quorate.Gateway.Tests.Api;

/// <summary>
/// Keys and names may hold any character that a path can carry, which is all but NUL, and are what the client encoded: no more, no less.
/// Only <c>.</c> and <c>..</c> are none, as whoever parses a URL takes them for directions.
/// </summary>
[Collection(ClusterCollection.Name)]
public sealed partial class NameTests(ClusterFixture cluster)
{
    public static readonly TheoryData<string> Names =
    [
        "a/b", "/", "//", "a%2Fb", "%2F", "%", "%25", "100% sure", "a b", " ", "a+b", "+", "a?b#c&d=e", "a:b", "a;b", "../x", "a/../b", "...",
        ".hidden", "trailing.", "é", "日本語", "😀", "\u0001", "line\nbreak", "\"quoted\"", "\\", "<b>'&", "~tilde", "acquire", "UPPER",
    ];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Key_OfAnyCharacters_IsStoredUnderExactlyThatName(string name)
    {
        var put = (await cluster.Api.PutAsync(Path(Routes.Kv, name), """{"value":1}""")).Ok();

        Assert.Equal(name, put["key"].GetString());
        Assert.Equal(name, (await cluster.Api.GetAsync(Path(Routes.Kv, name))).Ok()["key"].GetString());
        Assert.Equal(name, cluster.Cluster.Peek(state => state.Kv.Get(name)?.Key));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Lock_OfAnyCharacters_IsTakenAndReleased(string name)
    {
        var path = Path(Routes.Locks, name);
        var granted = (await cluster.Api.PostAsync(path + "/acquire", """{"owner":"me"}""")).Ok();

        Assert.Equal(name, granted["name"].GetString());
        Assert.Equal(name, (await cluster.Api.GetAsync(path)).Ok()["name"].GetString());
        (await cluster.Api.PostAsync(path + "/release", $$"""{"owner":"me","fencingToken":{{granted["fencingToken"].GetInt64()}}}""")).Ok();
    }

    [Theory]
    [InlineData("/api/v1/kv/%41%2d%7E", "A-~")]
    [InlineData("/api/v1/kv/one%2fcase", "one/case")]
    [InlineData("/api/v1/kv/a%252Fb", "a%2Fb")]
    [InlineData("/api/v1/kv/a+b%20c", "a+b c")]
    [InlineData("/API/V1/KV/Case", "Case")]
    [InlineData("/api/v1/kv/query?region=%6Cocal", "query")]
    public async Task Key_EncodedInAnyWay_IsDecodedOnce(string path, string name) =>
        Assert.Equal(name, (await cluster.Api.PutAsync(path, """{"value":1}""")).Ok()["key"].GetString());

    [Fact]
    public async Task Key_InATargetInAbsoluteForm_IsDecodedOnce()
    {
        (await cluster.Api.PutAsync(Routes.Key("abs%2Fb"), """{"value":"absolute"}""")).Ok();
        using var socket = new TcpClient();
        await socket.ConnectAsync(cluster.Address.Host, cluster.Address.Port);
        var stream = socket.GetStream();

        var host = cluster.Address.Authority;
        await stream.WriteAsync(Encoding.ASCII.GetBytes(
            $"GET http://{host}{Routes.Key("abs%2Fb")}?region=%6Cocal HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n"));
        var answer = await new StreamReader(stream).ReadToEndAsync();

        Assert.StartsWith("HTTP/1.1 200", answer, StringComparison.Ordinal);
        Assert.Contains("\"absolute\"", answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Prefix_WithEncodedCharacters_IsDecodedOnce()
    {
        (await cluster.Api.PutAsync(Routes.Key("enc/a%2Fb+c"), """{"value":1}""")).Ok();

        var page = (await cluster.Api.GetAsync($"{Routes.Kv}?prefix={Uri.EscapeDataString("enc/a%2Fb+")}")).Ok();

        Assert.Equal("enc/a%2Fb+c", Assert.Single(page["items"].EnumerateArray()).GetProperty("key").GetString());
    }

    [Theory]
    [InlineData("%")]
    [InlineData("%4")]
    [InlineData("%zz")]
    [InlineData("a%2")]
    [InlineData("%FF")]
    [InlineData("%C3")]
    [InlineData("%ED%A0%80")]
    [InlineData("%C0%AF")]
    public async Task Key_NotDecodable_IsRefused(string segment) =>
        (await cluster.Api.GetAsync($"{Routes.Kv}/{segment}")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "key");

    [Theory]
    [InlineData("x", 512)]
    [InlineData("é", 256)]
    [InlineData("😀", 128)]
    public async Task Key_Of512Bytes_IsTheLongest(string character, int count)
    {
        var longest = string.Concat(Enumerable.Repeat(character, count));

        (await cluster.Api.PutAsync(Routes.Key(longest), """{"value":1}""")).Ok();
        (await cluster.Api.PutAsync(Routes.Key(longest + "x"), """{"value":1}""")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "key");
        (await cluster.Api.PostAsync($"{Routes.Lock(longest + "x")}/acquire", """{"owner":"me"}"""))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "name");
    }

    [Fact]
    public async Task Name_Empty_IsNoPath() =>
        (await cluster.Api.PostAsync($"{Routes.Locks}//acquire", """{"owner":"me"}""")).Problem(HttpStatusCode.NotFound, ErrorCodes.NotFound);

    [Theory]
    [InlineData(".")]
    [InlineData("..")]
    [InlineData("%2E")]
    [InlineData("%2e.")]
    [Trait("Category", "Slow")]
    public async Task Write_WithADotSegmentForANewName_IsRefusedEverywhere(string segment)
    {
        foreach (var (method, path) in Paths().Where(each => each.Path.Contains('{')))
        {
            var (status, code) = await RequestAsync(method, Parameter().Replace(path, segment));

            if (method == HttpMethod.Get || method == HttpMethod.Delete)
            {
                // These may refer to a name that an earlier release stored.
                Assert.True(status < HttpStatusCode.InternalServerError, $"{method} {path}: {status} {code}");
                continue;
            }

            Assert.True((status, code) == (HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument), $"{method} {path}: {status} {code}");
        }
    }

    /// <summary>What clients make of <c>docs/..</c>, and of a name that is empty.</summary>
    [Fact]
    public async Task Path_WithASlashAtTheEnd_LeadsNowhere()
    {
        (await cluster.Api.PostAsync(Routes.Collections, """{"name":"kept"}""")).Ok(HttpStatusCode.Created);
        foreach (var (method, path) in Paths())
        {
            var (status, code) = await RequestAsync(method, Parameter().Replace(path, "kept") + "/");

            Assert.True((status, code) == (HttpStatusCode.NotFound, ErrorCodes.NotFound), $"{method} {path}/: {status} {code}");
        }

        (await cluster.Api.GetAsync(Routes.Collection("kept"))).Ok();
    }

    [Theory]
    [InlineData("POST", Routes.Collections, """{"name":"?"}""", "name")]
    [InlineData("POST", Routes.Members, """{"id":"?","address":"127.0.0.1:1"}""", "id")]
    [InlineData("POST", Routes.AcquireLocks, """{"owner":"me","locks":[{"name":"?"}]}""", "locks")]
    [InlineData("PUT", Routes.EventRouting, """{"rules":[{"pattern":"?","action":"drop"}]}""", "rules[0].pattern")]
    [InlineData("PUT", Routes.EventRouting, """{"rules":[{"pattern":"a","action":"forward","target":"?"}]}""", "rules[0].target")]
    [InlineData("POST", Routes.Batch, """{"operations":[{"op":"put","key":"?","value":1}]}""", "operations[0].key")]
    [InlineData("POST", Routes.Batch, """{"operations":[{"op":"put","cache":"?","value":1}]}""", "operations[0].cache")]
    [InlineData("POST", Routes.Batch, """{"operations":[{"op":"put","collection":"?","key":"a","value":1}]}""", "operations[0].collection")]
    [InlineData("POST", Routes.Batch, """{"operations":[{"op":"put","collection":"a","key":"?","value":1}]}""", "operations[0].key")]
    [InlineData("POST", Routes.Batch, """{"operations":[{"op":"enqueue","queue":"?","messages":[{"body":1}]}]}""", "operations[0].queue")]
    [InlineData("POST", Routes.Transactions, """{"then":[{"op":"publish","topic":"?","payload":1}]}""", "then[0].topic")]
    public async Task Body_ThatCreatesAReservedName_IsRefused(string method, string path, string body, string field)
    {
        foreach (var name in (string[])[".", "..", "\\u002e.", "a\\u0000b"])
        {
            (await cluster.Api.SendAsync(new HttpMethod(method), path, ApiClient.Json(body.Replace("?", name, StringComparison.Ordinal))))
                .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);
        }
    }

    /// <summary>Old logs and other regions have such names: replicas that would not apply them would differ from those that did.</summary>
    [Fact]
    public async Task Entry_WithADotSegmentForAName_IsAppliedAndListed()
    {
        Assert.IsType<CommandResult.KvWritten>(await cluster.Cluster.ExecuteAsync(new KvPut("..\0", null, null, "1"u8.ToArray()), WriteOptions.None,
            CancellationToken.None));

        var keys = (await cluster.Api.GetAsync($"{Routes.Kv}?prefix=..")).Ok()["items"].EnumerateArray();
        Assert.Contains("..\0", keys.Select(key => key.GetProperty("key").GetString()));
    }

    /// <summary>Every path of the API with each of its methods that answers with a body.</summary>
    private IEnumerable<(HttpMethod Method, string Path)> Paths() => cluster.Endpoints
        .OfType<RouteEndpoint>()
        .Select(endpoint => (Path: "/" + endpoint.RoutePattern.RawText!.Trim('/'), endpoint.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods))
        .Where(each => each.Path.StartsWith("/api/", StringComparison.Ordinal) || each.Path.StartsWith("/_api/", StringComparison.Ordinal))
        .SelectMany(each => each.HttpMethods!.Where(method => method != "HEAD").Select(method => (new HttpMethod(method), each.Path)));

    private async Task<(HttpStatusCode Status, string? Code)> RequestAsync(HttpMethod method, string path)
    {
        var answer = await cluster.Api.SendAsync(method, path, method == HttpMethod.Get || method == HttpMethod.Delete ? null : ApiClient.Json("{}"));
        return (answer.Status, answer.ContentHeaders.ContentType?.MediaType == "application/problem+json" ? answer["code"].GetString() : null);
    }

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex Parameter();

    private static string Path(string root, string name) => $"{root}/{Routes.Segment(name)}";
}
