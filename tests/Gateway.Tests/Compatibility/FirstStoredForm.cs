using System.Text.Json.Nodes;
using static Quorate.Contracts.ProblemKinds;

namespace Quorate.Gateway.Tests.Compatibility;

/// <summary>Rewrites stored alerts and incidents into the form that release 0.9.0 wrote.</summary>
internal static class FirstStoredForm
{
    /// <summary>The kinds that were stored as the cause of another kind.</summary>
    public static readonly Dictionary<string, string> Kinds = new()
    {
        [NodeBehind] = NodeAway,
        [TimeAhead] = ClockOff,
        [SystemUnreadable] = SystemDegraded,
        [JobsUnattended] = SystemDegraded,
        [JobsGrowing] = SystemDegraded,
        [JobsBehind] = SystemDegraded,
        [JobsFailed] = SystemDegraded,
        [JobsPaused] = SystemDegraded,
        [FormatOld] = ArchiveBehind,
        [MonitoringFailed] = ArchiveBehind,
        [RecordUnreadable] = ArchiveBehind,
        [GatewayMissing] = ArchiveBehind,
        [GatewayStalled] = ArchiveBehind,
        [GatewayPartitioned] = SystemDegraded,
        [DocumentsBlocked] = ConflictsOpen,
        [RunsFailed] = RunsStuck,
        [ElectionVacant] = LeadersLost,
    };

    /// <returns>The number of problems that were rewritten.</returns>
    public static int Rewrite(JsonNode? node)
    {
        if (node is JsonArray items)
        {
            return items.Sum(Rewrite);
        }

        if (node is not JsonObject members)
        {
            return 0;
        }

        if (members["peak"] is JsonObject peak)
        {
            peak.Remove("evidence");
        }

        if (!members.ContainsKey("object") || !members.ContainsKey("advice"))
        {
            return members.Sum(member => Rewrite(member.Value));
        }

        Assert.Equal(2, (int?)members["version"]);
        members.Remove("version");
        members.Remove("object");
        members.Remove("evidence");
        var kind = $"{members["kind"]}";
        if (Kinds.TryGetValue(kind, out var released))
        {
            members["kind"] = released;
            members["cause"] = kind;
        }

        return 1;
    }
}
