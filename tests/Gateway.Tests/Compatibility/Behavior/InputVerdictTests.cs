using System.Collections.Concurrent;
using Microsoft.AspNetCore.Routing;
using Quorate.Gateway.Api.Input;
using Quorate.Gateway.Tests.Api.OpenApi;
using Quorate.Node.Tests.Golden;

namespace Quorate.Gateway.Tests.Compatibility.Behavior;

/// <summary>Input that a release accepted is still accepted. Version 0.1.0 has no verdicts: it checked no names.</summary>
[Collection(ClusterCollection.Name)]
public sealed class InputVerdictTests(ClusterFixture cluster)
{
    /// <summary>
    /// The words that 0.2.0 ignored in an action on an attached system. Ignoring one makes the action change something else.
    /// </summary>
    private static readonly string[] ActionFilters =
    [
        .. """
            after error except exclude filter from from=0 idle limit match max maxBytes messageId messageIds minIdle olderThan pattern scope
            since start startAt status where config database db retention shiftBy
            """.Split(' ', '\n'),
    ];

    /// <summary>The same for members of an action's body that a caller puts into the query.</summary>
    private static readonly string[] MisplacedActionMembers =
    [
        .. """
            all consumer element group remove version
            ex expiration expire expireAfter expiresAt expiresIn expiry lifetime px timeToLive ttl ttlMs ttlMs=0 ttlMs=null validFor
            """.Split(' ', '\n'),
    ];

    public static IEnumerable<string> Releases =>
        GoldenData.Versions.Where(release => File.Exists(GoldenData.PathOf(release, InputVerdicts.FileName)));

    private InputProbe Probe => field ??= new InputProbe(cluster.Service<EndpointDataSource>().Endpoints);

    [Fact]
    public void WordThatAReleaseAccepted_IsAccepted()
    {
        var releases = Releases.Select(VerdictsOf).ToList();
        var places = releases.SelectMany(release => release.Places, (release, place) =>
            (place, Words: release.Words.Except(place.Rejected)))
            .GroupBy(each => $"{each.place.Operation} {each.place.RequestWith("*")}");
        var probe = Probe;
        var broken = new ConcurrentBag<string>();

        // Without a limit, the loop takes every pool thread, and requests of concurrent tests time out.
        Parallel.ForEach(places, new ParallelOptions { MaxDegreeOfParallelism = 2 }, same =>
        {
            var place = same.First().place;
            var accepted = same.SelectMany(each => each.Words).Except(ExceptionsAt(place));
            var rejected = accepted.Where(word => !probe.Accepts(place, word)).ToList();
            if (rejected.Count > 0)
            {
                broken.Add($"{same.Key}: {string.Join(' ', rejected)}");
            }
        });

        Assert.InRange(releases.Count, 2, int.MaxValue);
        Assert.True(broken.IsEmpty, $"Declare these words with Ignores at their routes:\n{string.Join('\n', broken.Order())}");
    }

    [Fact]
    public void ReturnedObjectThatAReleaseAccepted_IsAccepted()
    {
        var broken =
            from release in Releases.Select(VerdictsOf)
            from place in release.Places

            // A workflow of an early release has a version but no revision, so its condition cannot be checked.
            where place.Operation != "putWorkflow"
            let rejected = place.Returned.Where(schema => !Probe.Accepts(place, release.Objects[schema])).ToList()
            where rejected.Count > 0
            select $"{place.Operation} {place.RequestWith("*")}: {string.Join(' ', rejected)}";

        var lines = string.Join('\n', broken.Distinct());
        Assert.True(lines == "", $"Declare these types with AcceptsBack at their routes:\n{lines}");
    }

    [Fact]
    public void LenientOperations_AreThoseOfVersion030() => Assert.Equal(
        VerdictsOf("0.3-0270a721").Places.Select(place => place.Operation).Distinct().Order(),
        LenientOperations.All.Order());

    /// <summary>The verdicts were recorded this way up to 0.8.0. Later releases have none.</summary>
    [Fact]
    public void Recording_HasEveryOperation()
    {
        var target = Environment.GetEnvironmentVariable("RECORD_INPUT_VERDICTS");
        var places = new InputPlaces(ApiDescription.Committed.Json).All().Select(each => each.Place).ToList();

        Assert.All(places, place => Assert.False(Probe.Accepts(place, "ifZzzz"), place.Operation));
        if (target is not null)
        {
            InputVerdicts.Record(ApiDescription.Committed.Json, VerdictsOf(Releases.Last()).Words, Probe).Write(target);
        }
    }

    private static string[] ExceptionsAt(InputPlace place) => place switch
    {
        // Ignoring a preview or its bound would affect messages that the caller did not mean.
        { Operation: "purgeQueue" or "redriveQueue" or "requeueMessages" } => ["asOf", "check", "checks", "validate"],

        // Ignoring a condition would overwrite a newer value.
        { Operation: "putKey" or "putWorkflow" } => ["version"],
        { Operation: "putProcedure" or "runBatch" } => ["revision"],
        { Operation: "putLedgerAccount" } =>
            ["cas", "createOnly", "etag", "expectedRev", "nx", "prevExist", "prevIndex", "rev", "version"],

        // These resemble 'discardsLosers' and 'partial'.
        { Operation: "createCollection" } => ["discard"],
        { Operation: "exportArchive" or "exportAudit" or "exportSeries" or "listEvents" } => ["parties"],
        { Operation: not ("actOnSystem" or "previewSystemAction") } => [],
        { Template: InputPlace.Query } => [.. ActionFilters, .. MisplacedActionMembers],
        _ => ActionFilters,
    };

    private static InputVerdicts VerdictsOf(string release) =>
        InputVerdicts.Read(GoldenData.PathOf(release, InputVerdicts.FileName));
}
