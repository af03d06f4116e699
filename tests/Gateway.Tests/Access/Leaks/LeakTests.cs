using System.Text.RegularExpressions;
using static Quorate.Gateway.Tests.Access.Leaks.PlantedWorld;

namespace Quorate.Gateway.Tests.Access.Leaks;

[CollectionDefinition(nameof(PlantedWorld))]
public sealed class PlantedCollection : ICollectionFixture<PlantedWorld>;

internal sealed class PlantedFactAttribute() : ServerFactAttribute(RedisServer.Program, "etcd", "etcdctl");

/// <summary>Makes every read as a limited account, and searches the responses for the marks of what that account must not see.</summary>
[Collection(nameof(PlantedWorld))]
public sealed partial class LeakTests(PlantedWorld world)
{
    /// <summary>
    /// Routes that need Byzantine mode, a read replica, an unfinished upload or a Schema Registry. They are called, but
    /// have nothing to return.
    /// </summary>
    private static readonly string[] WithoutObjects =
    [
        "/api/v1/consortium", "/_api/cluster/sync/", "/api/v1/blobs/{id}/upload",
        "/api/v1/systems/{name}/topics/{topic}/subjects/{subject}",
    ];

    [PlantedFact]
    public void EveryReadOperation_IsExercised()
    {
        var missing = world.Sweep.Unexercised.Where(each => !WithoutObjects.Any(route => each.Key.StartsWith(route, StringComparison.Ordinal)));

        AssertNone(missing.Select(each => $"{each.Key} needs a planted object: {each.Value}"));
    }

    [PlantedFact]
    [Trait("Category", "Slow")]
    public async Task Administrator_SeesEveryMark()
    {
        var text = string.Concat((await SweepAsync(world.Gateway.Token!, mayWrite: true)).Where(reply => reply.IsSuccess).Select(reply => reply.Text));
        var marks = world.Names.Concat(world.Payloads).Where(mark => mark.Contains(MarkOf(Red))).Append($"{MarkOf(Red)}-content");

        // A channel keeps nothing, so a short subscription can miss its message. PayloadTests waits for one.
        AssertNone(marks.Except([NameOf(Red, "channel"), $"{PayloadMark}-{MarkOf(Red)}-message"]).Where(mark => !text.Contains(mark)));
    }

    [PlantedFact]
    [Trait("Category", "Slow")]
    public async Task Viewer_WithoutPayloads_SeesNamesButNoPayload()
    {
        var token = await world.TokenAsync("viewer");
        var replies = await SweepAsync(token);

        AssertNone([.. Leaks(replies, PayloadMark), .. await OraclesAsync(token, PayloadMark)]);
        var text = string.Concat(replies.Where(reply => reply.IsSuccess).Select(reply => reply.Text));
        AssertNone(world.Names.Where(name => name.Contains(MarkOf(Red)) && name != NameOf(Red, "channel") && !text.Contains(name)));
    }

    [PlantedFact]
    [Trait("Category", "Slow")]
    public async Task Administrator_WithPayloadsNone_SeesNoPayload()
    {
        var reads = world.Sweep.Reads.Where(read => read.Target.StartsWith(Routes.OfSystem(RedisSystem) + "/", StringComparison.Ordinal))
            .Select(read => read with { Target = Routes.OfSystem(Sealed) + read.Target[Routes.OfSystem(RedisSystem).Length..] });
        var replies = await world.Sweep.SendAsync(world.Gateway.Token!, reads);
        replies.AddRange(await new HubSweep(world, [Sealed]).SendAsync(world.Gateway.Token!, mayWrite: true));

        AssertNone(Leaks(replies, PayloadMark));
        Assert.Contains(replies, reply => reply.IsSuccess && reply.Text.Contains("\"payloadsHidden\":\"none\""));
    }

    [PlantedFact]
    public void Notifications_ContainNoPayload() => Assert.DoesNotContain(PayloadMark, string.Concat(world.Notifications.Bodies("/hook")));

    [PlantedFact]
    [Trait("Category", "Slow")]
    public async Task Team_SeesItsOwnObjects_AndNoMarkOfTheOtherTeam()
    {
        string[] prefixes = [.. PlantedWorld.Systems.Select(system => $"{system}/{Blue}."), $"{RedisSystem}/sidekiq:{Blue}.", $"{RedisSystem}/bull:{Blue}."];
        var grants = prefixes.SelectMany(prefix => new AccessGrant[]
        {
            new(AccessAreas.Systems, AccessLevels.Manage, prefix), new(AccessAreas.Payloads, AccessLevels.Read, prefix),
        });
        var token = await world.TokenAsync($"{RoleView.DeveloperOf}{Blue}.", [.. grants]);
        var own = world.Sweep.Reads.Where(read => read.Target.Contains(MarkOf(Red))).Select(read => new Read(AsBlue(read.Target)!, AsBlue(read.Body)));
        List<Reply> replies = [.. await SweepAsync(token), .. await world.Sweep.SendAsync(token, own)];

        AssertNone([.. Leaks(replies, MarkOf(Red)), .. await OraclesAsync(token, MarkOf(Red))]);
        var text = string.Concat(replies.Where(reply => reply.IsSuccess).Select(reply => reply.Text));
        string[] kinds = ["own", "string", "stream", "readers", "lock", "lock-disputed", "mail", "render", "topic", "group", "setting", "lease"];
        AssertNone(kinds.Select(kind => NameOf(Blue, kind)).Where(name => !text.Contains(name)));
    }

    private static string? AsBlue(string? text) => text?.Replace(NameOf(Red, ""), NameOf(Blue, ""));

    private static void AssertNone(IEnumerable<string> findings)
    {
        var all = findings.Distinct().ToList();
        Assert.True(all.Count == 0, $"{all.Count} findings:\n{string.Join('\n', all.Take(60))}");
    }

    /// <summary>An error may repeat a name that its request contained.</summary>
    private static IEnumerable<string> Leaks(IEnumerable<Reply> replies, string mark) =>
        from reply in replies
        from found in Word().Matches(reply.Text).Where(word => word.Value.Contains(mark)).DistinctBy(word => word.Value)
        where reply.IsSuccess || !reply.Request.Contains(found.Value)
        group found.Value by reply.Request into words
        select $"{words.Key} shows {string.Join(", ", words.Take(4))}";

    [GeneratedRegex(@"[\w-]+")]
    private static partial Regex Word();

    [GeneratedRegex("""
        "(items|elements|groups|keys)":\[[^\]]|"total":[1-9]
        """)]
    private static partial Regex AnyResult();

    private async Task<List<Reply>> SweepAsync(string token, bool mayWrite = false) =>
    [
        .. await world.Sweep.SendAsync(token, world.Sweep.Reads),
        .. await new HubSweep(world, PlantedWorld.Systems).SendAsync(token, mayWrite),
    ];

    /// <summary>Finds the parameters that match hidden text: a search for the mark has results, and a search for an absent word has none.</summary>
    private async Task<IEnumerable<string>> OraclesAsync(string token, string mark)
    {
        var searches = world.Sweep.Reads.SelectMany(read => read.Searches, (read, parameter) => (Read: read, Parameter: parameter)).ToList();
        var marked = await world.Sweep.SendAsync(token, searches.Select(search => search.Read.With(search.Parameter, mark)));
        var hits = searches.Where((_, i) => marked[i].IsSuccess && AnyResult().IsMatch(marked[i].Text));
        var controls = await world.Sweep.SendAsync(token, hits.Select(search => search.Read.With(search.Parameter, "zqabsent")));
        return controls.Where(reply => !AnyResult().IsMatch(reply.Text)).Select(reply => $"{reply.Request} has results only for {mark}");
    }
}
