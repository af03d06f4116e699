using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorate.Client.Tests;

/// <summary>What operations look like to the gateway: members that say nothing may be null or left out, all others are as they always were.</summary>
public sealed class OperationTests
{
    private static readonly JsonElement Value = JsonElement.Parse("""{"a":null}""");
    private static readonly JsonElement Null = JsonElement.Parse("null");

    public static TheoryData<string, Operation> Operations => new()
    {
        { """{"op":"put","key":"k","value":{"a":null},"ttlMs":5,"ifRevision":7}""", new Operation.Put("k", Value, 5, 7) },
        { """{"op":"put","key":"k","value":null}""", new Operation.Put("k", Null) },
        { """{"op":"delete","key":"k","ifRevision":7}""", new Operation.Delete("k", 7) },
        { """{"op":"get","key":"k"}""", new Operation.Get("k") },
        { """{"op":"put","key":"k","value":{"a":null},"collection":"c","rev":""}""", new Operation.PutDocument("c", "k", Value, "") },
        { """{"op":"delete","key":"k","collection":"c","rev":"1-a"}""", new Operation.DeleteDocument("c", "k", "1-a") },
        { """{"op":"put","value":{"a":null},"ttlMs":5,"cache":"k"}""", new Operation.PutCached("k", Value, 5) },
        { """{"op":"delete","cache":"k"}""", new Operation.DeleteCached("k") },
        { """{"op":"add","counter":"c","delta":-3,"min":0,"max":9,"ifValue":4,"ifRevision":7}""", new Operation.Add("c", -3, 0, 9, 4, 7) },
        { """{"op":"set","counter":"c","value":5,"ifValue":4,"ifRevision":7}""", new Operation.Set("c", 5, 4, 7) },
        {
            """{"op":"enqueue","queue":"q","messages":[{"body":{"a":null},"priority":7,"delayMs":null,"dedupId":null,"headers":null}]}""",
            new Operation.Enqueue("q", [new(Value, 7)])
        },
        { """{"op":"dequeue","queue":"q","max":3,"visibilityMs":9,"consumer":"me"}""", new Operation.Dequeue("q", 3, 9, "me") },
        { """{"op":"ack","queue":"q","receipts":["1-1"]}""", new Operation.Ack("q", ["1-1"]) },
        { """{"op":"nack","queue":"q","receipts":["1-1"],"delayMs":4}""", new Operation.Nack("q", ["1-1"], 4) },
        { """{"op":"renew","ttlMs":5,"lock":"l","owner":"me","fencingToken":6}""", new Operation.Renew("l", "me", 6, 5) },
        { """{"op":"release","lock":"l","owner":"me","fencingToken":6}""", new Operation.Release("l", "me", 6) },
        { """{"op":"proclaim","value":{"a":null},"fencingToken":6,"election":"e","candidate":"me"}""", new Operation.Proclaim("e", "me", 6, Value) },
        { """{"op":"proclaim","fencingToken":6,"election":"e","candidate":"me"}""", new Operation.Proclaim("e", "me", 6) },
        { """{"op":"resign","fencingToken":6,"election":"e","candidate":"me"}""", new Operation.Resign("e", "me", 6) },
        { """{"op":"publish","topic":"t","payload":{"a":null}}""", new Operation.Publish("t", Value) },
        {
            """{"op":"transfer","id":"t","from":"a","to":"b","amount":2,"pending":true,"ttlMs":500,"memo":"m"}""",
            new Operation.Transfer("t", "a", "b", 2, true, 500, "m")
        },
        { """{"op":"post","id":"t","from":"a","amount":1}""", new Operation.Post("t", "a", 1) },
        { """{"op":"void","id":"t","from":"a"}""", new Operation.Void("t", "a") },
    };

    [Theory]
    [MemberData(nameof(Operations))]
    public void Json_OfAnOperation_IsWhatTheGatewayAlwaysRead(string expected, Operation operation)
    {
        var written = JsonSerializer.SerializeToNode(new BatchRequest([operation]), ContractJson.Options)!["operations"]![0]!.AsObject();
        foreach (var unsaid in written.Where(member => member.Value is null && member.Key is not ("value" or "payload")).Select(member => member.Key).ToList())
        {
            written.Remove(unsaid);
        }

        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(expected), written), written.ToJsonString());
    }

    [Fact]
    public void Operations_AreAllHere() => Assert.Equal(
        typeof(Operation).GetNestedTypes().Select(type => type.Name).Order(),
        Operations.Select(row => row[1].GetType().Name).Distinct().Order());
}
