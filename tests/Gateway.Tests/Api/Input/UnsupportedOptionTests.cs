using System.Net;

namespace Quorate.Gateway.Tests.Api.Input;

/// <summary>Names are checked before the system is looked up, so these tests attach none.</summary>
[Collection(ClusterCollection.Name)]
public sealed class UnsupportedOptionTests(ClusterFixture cluster)
{
    [Theory]
    [InlineData("PUT systems/s/values/k", """{"value":1,"db":2}""", "db")]
    [InlineData("PUT systems/s/values/k", """{"value":1,"overwrite":false}""", "overwrite")]
    [InlineData("PUT systems/s/values/k", """{"value":1,"fencingToken":7}""", "fencingToken")]
    [InlineData("POST systems/s/values/k/cas", """{"expected":1,"value":2,"exat":5}""", "exat")]
    [InlineData("DELETE systems/s/values/k", """{"expected":"old"}""", "expected")]
    [InlineData("DELETE systems/s/values/k?expected=", null, "expected")]
    [InlineData("POST systems/s/channels/c", """{"value":1,"retain":true}""", "retain")]
    [InlineData("POST systems/s/locks/l/acquire?waitMs=500", """{"owner":"a"}""", "waitMs")]
    [InlineData("POST systems/s/records/t", """{"records":[{"value":1,"timestamp":5}]}""", "records[0].timestamp")]
    [InlineData("POST systems/s/records/t", """{"records":[{"value":1,"topic":"other"}]}""", "records[0].topic")]
    [InlineData("POST systems/s/records/t", """{"records":[{"value":1}],"atomic":true}""", "atomic")]
    [InlineData("POST systems/s/records/t", """{"records":[{"value":1}],"value_schema_id":3}""", "value_schema_id")]
    [InlineData("POST systems/s/records/t/consume", """{"group":"g","partition":0}""", "partition")]
    [InlineData("POST systems/s/records/t/consume", """{"group":"g","autoAck":true}""", "autoAck")]
    [InlineData("POST systems/s/records/t/consume?position=latest", """{"group":"g"}""", "position")]
    [InlineData("POST systems/s/records/t/ack", """{"receipt":"r","requeue":true}""", "requeue")]
    [InlineData("POST systems/s/records/t/ack", """{"receipt":"r","position":"0:4"}""", "position")]
    [InlineData("POST systems/s/previews/delete-jobs/q", """{"all":true,"state":"failed","olderThanMs":5}""", "olderThanMs")]
    [InlineData("POST systems/s/actions/delete-jobs/q", """{"all":true,"state":"failed","limit":5}""", "limit")]
    [InlineData("POST systems/s/previews/delete-jobs/q", """{"all":true,"state":"failed","after":"2026-01-01","before":"2026-02-01"}""", "after")]
    [InlineData("POST systems/s/actions/delete-jobs/q", """{"all":true,"state":"failed","before":"2026-02-01","after":"2026-01-01"}""", "before")]
    [InlineData("POST systems/s/records/t/consume", """{"group":"g","from":"0:5","to":"0:9"}""", "from")]
    [InlineData("POST systems/s/records/t/consume", """{"group":"g","partition":1,"position":5,"end":9}""", "partition")]
    [InlineData("PUT views/v", """{"queues":["mail"]}""", "queues")]
    [InlineData("PUT views/v", """{"prefixes":["a/"],"channels":["ops"]}""", "channels")]
    [InlineData("POST incidents/1/acknowledge", """{"alerts":["a"]}""", "alerts")]
    public async Task OptionThatWouldBeIgnored_IsRejectedByName(string request, string? body, string field) =>
        (await SendAsync(request, body)).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);

    [Theory]
    [InlineData("POST systems/s/records/t", """{"records":[{"position":"0:1","partition":0,"at":"2026-05-01T12:30:00Z","value":1,"headers":{}}]}""")]
    [InlineData("POST systems/s/records/t", """{"records":[{"value":{"id":1,"timestamp":5},"headers":{"id":"1"}}]}""")]
    [InlineData("POST systems/s/records/t/ack", """{"records":[],"receipt":"r","missed":[]}""")]
    public async Task ReturnedObject_OrAUsersValue_PassesTheCheck(string request, string body) =>
        (await SendAsync(request, body)).Problem(HttpStatusCode.NotFound, ErrorCodes.SystemNotFound);

    private Task<Answer> SendAsync(string request, string? body)
    {
        var parts = request.Split(' ');
        return cluster.Api.SendAsync(new HttpMethod(parts[0]), $"/api/v1/{parts[1]}", body is null ? null : ApiClient.Json(body));
    }
}
