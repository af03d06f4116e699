using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Regions;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Replication.Regions;

/// <summary>The timeline entries about conflicts.</summary>
internal static class ConflictNotices
{
    /// <summary>Conflicts of one batch that are told one by one; more are told as a number.</summary>
    private const int ToldEach = 3;

    /// <summary>What operators are told of a batch.</summary>
    public static void Tell(MirrorChange change, Action<HlcTimestamp, Notice> report)
    {
        var changed = new Dictionary<string, HlcTimestamp>(StringComparer.Ordinal);
        for (var i = 0; i < change.Events.Count; i++)
        {
            if (change.Events[i] is StateEvent.ConflictChanged conflict)
            {
                changed[conflict.Id] = change.Times[i];
            }
        }

        foreach (var together in changed.GroupBy(pair => pair.Value, pair => change.State.Regions.Conflicts.Get(pair.Key)))
        {
            var conflicts = together.OfType<Conflict>().ToList();
            var found = conflicts.FindAll(conflict => conflict is { Live: not null, Settlements.Count: 0 });
            foreach (var notice in Told("system.conflict.found", found, Found, "conflict.found.many")
                .Concat(Told("system.conflict.settled", [.. conflicts.Where(IsDecided)], Settled, "conflict.resolved.many")))
            {
                report(together.Key, notice);
            }
        }
    }

    private static bool IsDecided(Conflict conflict) => conflict is { Live: null } && conflict.Last?.Settlement.Kind is SettlementKind.Resolved or SettlementKind.Undone;

    private static IEnumerable<Notice> Told(string topic, List<Conflict> conflicts, Func<Conflict, CodedMessage> tell, string many)
    {
        var severity = conflicts.Exists(conflict => conflict.Status == ConflictStatus.Open) ? Notice.Warning : Notice.Info;
        var first = conflicts.FirstOrDefault()?.Collection;
        return conflicts.Count <= ToldEach
            ? conflicts.Select(conflict => new Notice(topic, severity, conflict.Id, tell(conflict)))
            : [new Notice(topic, severity, first, CodedMessage.Of(many, ("count", conflicts.Count), ("collection", first)))];
    }

    private static CodedMessage Found(Conflict conflict)
    {
        var (code, winner) = conflict.Strategy switch
        {
            _ when conflict.Status == ConflictStatus.Open => ("conflict.found.manual", null),
            ConflictStrategy.Fork => ("conflict.found.fork", null),
            _ => ("conflict.found.latest", (object?)conflict.NameOf(conflict.Versions.Latest.Region)),
        };
        var regions = string.Join(", ", conflict.Writers);
        return CodedMessage.Of(code, ("regions", regions), ("key", conflict.Key), ("collection", conflict.Collection), ("winner", winner));
    }

    private static CodedMessage Settled(Conflict conflict)
    {
        var (settlement, result) = (conflict.Last!.Settlement, conflict.Last.Result);
        return CodedMessage.Of(
            settlement.Kind == SettlementKind.Undone ? "conflict.undone" : settlement.Chosen is null ? "conflict.resolved.value" : "conflict.resolved.version",
            ("key", conflict.Key), ("collection", conflict.Collection), ("region", conflict.NameOf(result.Region)),
            ("winner", ConflictViews.NameOf(settlement.Chosen, conflict)), ("reason", settlement.Reason));
    }
}
