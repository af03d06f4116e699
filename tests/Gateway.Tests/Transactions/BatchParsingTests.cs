using System.Net;
using System.Text;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Transactions;

/// <summary>One reader parses all operations of a batch, and skips work for plain strings.</summary>
[Collection(ClusterCollection.Name)]
public sealed class BatchParsingTests(ClusterFixture cluster)
{
    private readonly string _key = $"parsing-{Guid.NewGuid():N}";

    [Fact]
    public async Task Operation_DoesNotInheritMembersOfThePreviousOne()
    {
        (await cluster.Api.PostAsync(Routes.Batch, $$"""
            {"operations":[
              {"op":"put","key":"{{_key}}-a","value":"a","ttlMs":60000},
              {"op":"put","key":"{{_key}}-b","value":"b"},
              {"k\u0065y":"{{_key}}-\u00e9","value":"\"c\"","op":"p\u0075t"},
              {"key":"{{_key}}-è","value":"è","op":"put"}]}
            """)).Ok();

        Assert.Equal(("a", true), await ReadAsync("a"));
        Assert.Equal(("b", false), await ReadAsync("b"));
        Assert.Equal(("\"c\"", false), await ReadAsync("é"));
        Assert.Equal(("è", false), await ReadAsync("è"));
    }

    [Theory]
    [InlineData("""{"op":"put","key":"k"}""", "value")]
    [InlineData("""{"op":"put","key":"","value":1}""", "key")]
    [InlineData("""{"op":"put","key":"\ud800","value":1}""", "key")]
    [InlineData("""{"op":"put","key":"ÿ","value":1}""", "key")]
    [InlineData("""{"op":"put","key":"k","value":"ÿ"}""", "value")]
    [InlineData("""{"op":"put","key":"k","value":"\ud800"}""", "value")]
    [InlineData("""{"op":"put","key":"k","value":1,"ttlMs":0}""", "ttlMs")]
    public async Task InvalidMember_IsNamedWithItsOperation(string operation, string member)
    {
        // In Latin-1, 'ÿ' is a byte that UTF-8 never has.
        var body = Encoding.Latin1.GetBytes($$"""{"operations":[{"op":"put","key":"k","value":1},{{operation}}]}""");

        (await cluster.Api.SendAsync(HttpMethod.Post, Routes.Batch, ApiClient.Json(body)))
            .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, $"operations[1].{member}");
    }

    [Fact]
    public async Task Key_IsLimitedInBytesNotCharacters()
    {
        (await PutAsync(new string('锁', 170))).Ok();
        (await PutAsync(new string('锁', 171))).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "operations[0].key");

        Task<Answer> PutAsync(string key) => cluster.Api.PostAsync(Routes.Batch, $$"""{"operations":[{"op":"put","key":"{{key}}","value":1}]}""");
    }

    [Theory]
    [InlineData(1_000)]
    [InlineData(5_000)]
    public async Task Body_OfManySegments_KeepsEveryValue(int valueLength)
    {
        var values = Enumerable.Range(0, 40).Select(i => $"{i}".PadRight(valueLength, 'x')).ToList();
        var operations = values.Select((value, i) => $$"""{"op":"put","key":"{{_key}}-{{i}}","value":"{{value}}"}""");

        (await cluster.Api.PostAsync(Routes.Batch, $$"""{"operations":[{{string.Join(',', operations)}}]}""")).Ok();

        foreach (var (i, value) in values.Index())
        {
            Assert.Equal((value, false), await ReadAsync($"{i}"));
        }
    }

    private async Task<(string Value, bool Expires)> ReadAsync(string suffix)
    {
        var key = (await cluster.Api.GetAsync(Routes.Key($"{_key}-{suffix}"))).Ok();
        return (key["value"].GetString()!, key["expiresAt"].GetString() is not null);
    }
}
