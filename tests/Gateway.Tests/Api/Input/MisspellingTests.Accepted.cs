using System.Text.Json;
using Quorate.Gateway.Tests.Api.OpenApi;

namespace Quorate.Gateway.Tests.Api.Input;

/// <summary>Input that is no misspelling. Each body ends with a member that is always rejected, so the error shows that all others passed.</summary>
public sealed partial class MisspellingTests
{
    private const string Last = "ifZzzz";

    /// <summary>An operation takes an object of its own tag if it needs nothing else, or if the two have several members in common.</summary>
    [Fact]
    public async Task EveryReturnedObject_SentToEveryOperationThatTakesIt_IsAccepted()
    {
        var returned = Operations.SelectMany(ReturnedBy, (operation, place) => (Tag: TagOf(operation), place)).ToLookup(each => each.Tag, each => each.place);
        var tried = new List<string>();
        foreach (var (operation, place) in Operations.SelectMany(ObjectsOf, (operation, place) => (operation, place)))
        {
            // The body of a purge is a filter, not a message. WriteBackTests covers the operations and conditions of transactions.
            if (place.Members.ContainsKey("op") || (place.Members.ContainsKey("max") && !place.Members.ContainsKey("delta")))
            {
                continue;
            }

            // A pair of a name and a value is not a record, although a record needs only a value.
            var candidates = returned[TagOf(operation)].Where(each => !(place.Path == "records[0]." && each.Members.ContainsKey("name")));
            foreach (var given in candidates.DistinctBy(MembersOf))
            {
                var common = given.Members.Keys.Count(place.Members.ContainsKey);
                if (common > Math.Max(1, place.Members.Count / 4) || (place.Required.Length > 0 && place.Required.All(given.Members.ContainsKey)))
                {
                    await ExpectAcceptedAsync(operation, place.Wrap(MembersOf(given)));
                    tried.AddRange(given.Members.Keys.Select(name => $"{operation.Name} {name}"));
                }
            }
        }

        AssertNoFailures();
        Assert.Contains("POST /api/v1/task-queues/{name}/complete idempotencyKey", tried);
        Assert.Contains("POST /api/v1/queues/{name}/messages visibleAt", tried);
    }

    [Fact]
    public async Task EveryObject_SentToTheOperationsOnItsPathThatTakeNoBody_IsAccepted()
    {
        var pairs =
            from read in Operations
            where read.Method == "GET" && read.Path.EndsWith('}')
            from write in Operations
            where write.Method != "GET" && !write.Json.TryGetProperty("requestBody", out _)
            where write.Path == read.Path || write.Path[..write.Path.LastIndexOf('/')] == read.Path
            from given in ReturnedBy(read).Take(1)
            select (write, given);
        foreach (var (write, given) in pairs)
        {
            await ExpectAcceptedAsync(write, $"{{{MembersOf(given)}}}");
        }

        AssertNoFailures();
        Assert.NotEmpty(pairs);
    }

    [Fact]
    public async Task EveryMemberOfAnyOperation_AsNull_IsAcceptedByEveryOperation()
    {
        var nulls = string.Join(',', Operations.SelectMany(ObjectsOf).SelectMany(place => place.Members.Keys).Distinct().Select(name => $"\"{name}\":null"));
        foreach (var (operation, place) in Operations.SelectMany(ObjectsOf, (operation, place) => (operation, place)))
        {
            await ExpectAcceptedAsync(operation, place.Wrap(nulls));
        }

        AssertNoFailures();
    }

    [Fact]
    public async Task EveryObjectOfEveryOperation_WithABehaviorThatItWouldIgnore_IsRejected()
    {
        foreach (var (operation, place) in Operations.SelectMany(ObjectsOf, (operation, place) => (operation, place)))
        {
            var usesLease = place.Members.Keys.Any(name => name is "fencingToken" or "locks" or "party");
            string[] asked = ["ifRevision", "dryRun", "delayMs", "dedupId", .. usesLease ? [] : (string[])["ttlMs", "leaseMs", "expiresAt", "sessionId"]];
            foreach (var name in asked.Except(place.Members.Keys))
            {
                var answer = await SendAsync(operation, "", WithLast(place.Wrap($"\"{name}\":5")));
                Expect(FieldOf(answer) == place.Path + name, operation, place.Path + name, answer);
            }
        }

        AssertNoFailures();
    }

    private static string TagOf(DescribedOperation operation) => operation.Json.GetProperty("tags")[0].GetString()!;

    private static IEnumerable<Place> ReturnedBy(DescribedOperation operation) =>
        operation.Json.GetProperty("responses").EnumerateObject().Where(response => response.Name is "200" or "201")
            .Select(response => JsonSchemaOf(response.Value)).OfType<JsonElement>().SelectMany(schema => ObjectsIn(schema, "", "", ""));

    /// <summary>The result of a preview is not accepted where its <c>dryRun</c> would be ignored.</summary>
    private static string MembersOf(Place given) => string.Join(',', given.Members.Keys.Select(name => $"\"{name}\":{(name == "dryRun" ? "false" : "1")}"));

    private static string WithLast(string body) => $"{body[..^1]},\"{Last}\":1}}";

    private async Task ExpectAcceptedAsync(DescribedOperation operation, string body)
    {
        var answer = await SendAsync(operation, "", WithLast(body));
        Expect(FieldOf(answer) == Last, operation, body, answer);
    }
}
