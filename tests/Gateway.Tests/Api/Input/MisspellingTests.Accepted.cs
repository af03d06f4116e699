using System.Text.Json;
using Quorate.Gateway.Api.Input;
using Quorate.Gateway.Tests.Api.OpenApi;
using Quorate.Gateway.Tests.Compatibility.Behavior;
using Quorate.Node.Tests.Golden;

namespace Quorate.Gateway.Tests.Api.Input;

/// <summary>Input that is no misspelling. Each body ends with a member that is always rejected, so the error shows that all others passed.</summary>
public sealed partial class MisspellingTests
{
    private const string Last = "ifZzzz";

    private static IEnumerable<DescribedOperation> Lenient =>
        Operations.Where(operation => LenientOperations.All.Contains(IdOf(operation)));

    [Fact]
    public async Task EveryObject_SentToTheOperationsOnItsPathThatTakeNoBody_IsAccepted()
    {
        var pairs =
            from read in Operations
            where read.Method == "GET" && read.Path.EndsWith('}')
            from write in Lenient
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
    public async Task EveryMemberOfAnyOperation_AsNull_IsAcceptedByEveryLenientOperation()
    {
        var nulls = string.Join(',', Operations.SelectMany(ObjectsOf).SelectMany(place => place.Members.Keys).Distinct().Select(name => $"\"{name}\":null"));
        foreach (var (operation, place) in Lenient.SelectMany(ObjectsOf, (operation, place) => (operation, place)))
        {
            await ExpectAcceptedAsync(operation, place.Wrap(nulls));
        }

        AssertNoFailures();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task EveryObjectOfEveryOperation_WithABehaviorThatItWouldIgnore_IsRejected_UnlessVersion020IgnoredIt()
    {
        var verdicts = InputVerdicts.Read(GoldenData.PathOf("0.2-82403acc", InputVerdicts.FileName));
        var released = verdicts.Places.Select(place => place.Operation).ToHashSet();
        foreach (var (operation, place) in Operations.SelectMany(ObjectsOf, (operation, place) => (operation, place)))
        {
            var usesLease = place.Members.Keys.Any(name => name is "fencingToken" or "locks" or "party");
            string[] behaviors =
                ["delayMs", "dedupId", .. usesLease ? [] : (string[])["ttlMs", "leaseMs", "expiresAt", "sessionId"]];
            string[] asked = ["ifRevision", "dryRun", .. released.Contains(IdOf(operation)) ? [] : behaviors];
            foreach (var name in asked.Except(place.Members.Keys))
            {
                var answer = await SendAsync(operation, "", WithLast(place.Wrap($"\"{name}\":5")));
                Expect(FieldOf(answer) == place.Path + name, operation, place.Path + name, answer);
            }
        }

        AssertNoFailures();
    }

    private static string IdOf(DescribedOperation operation) => operation.Json.GetProperty("operationId").GetString()!;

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
