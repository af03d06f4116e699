using static Quorate.Common.Problems.Counts;
using static System.FormattableString;

namespace Quorate.Common.Problems;

internal static partial class ProblemSentences
{
    private static string? OfSystem(string kind, ProblemObject about, SystemEvidence state, Tense t) => kind switch
    {
        ProblemKinds.SystemAway when state.FailureKind == FailureKinds.Denied => $"{about.System} {t["denies", "denied"]} access.",
        ProblemKinds.SystemAway => $"{about.System} {t.Is} unreachable.",
        ProblemKinds.GatewayPartitioned =>
            $"Gateway {about.Name} {t.Cannot} read {about.System}. When this began, another gateway could.",
        ProblemKinds.SystemUnreadable =>
            $"{about.System} {t.Is} only partly monitored. The gateway {t.Can} no longer read {UnreadableOf(state)}.",
        ProblemKinds.SystemConflict => $"Conflict on '{about.Name}' in {about.System}: "
            + $"{state.ConflictType?.Replace('_', ' ')} ({string.Join("; ", state.Claims ?? [])}).",
        ProblemKinds.SystemDegraded => OfDegraded(about, state, t),
        _ => null,
    };

    private static string OfDegraded(ProblemObject about, SystemEvidence state, Tense t) => state switch
    {
        { Rejection: not null } => OfRejection(about.System, state, t),
        { EvictedKeys: { } keys } => $"{about.System} evicted {Many(keys, "key")} in the last {SystemMember.EvictionMinutes} "
            + $"minutes. Locks and queues {t["may", "might"]} be lost.",
        { Server: { } cluster } => $"The Patroni cluster '{cluster}' in {about.System} {t.Has} no leader, "
            + $"so its PostgreSQL servers {t["may", "might"]} reject writes.",
        { Full: { } full } =>
            $"{about.System} {t.Rejects} writes because it {t.Is} out of space on {string.Join(", ", full)}.",
        _ => $"{about.System} {t.Has} {Many(state.UnhealthyMembers, "unhealthy member")} and {LeadersOf(state)}."
            + UnreachableOf(state, t),
    };

    private static string OfRejection(string system, SystemEvidence state, Tense t)
    {
        var verb = state.IsUncertain ? $"{t["may", "might"]} reject" : t.Rejects;
        var others = state switch
        {
            { OtherMembers: > 0 } => Many(state.OtherMembers, "other member"),
            { OtherPartitions: > 0 } => Many(state.OtherPartitions, "other partition"),
            _ => null,
        };
        var extent = others is null ? "" : $" This also {t["affects", "affected"]} {others}.";

        // The backend words the reason once, in the present tense.
        var reason = t.IsPast ? $"The reason at that time: {state.Rejection}" : state.Rejection;
        return $"{system} {verb} writes. {reason}{extent}";
    }

    private static string LeadersOf(SystemEvidence state)
    {
        var noun = state.Kind switch { "etcd" => "Raft log", "redis" => "shard", _ => "partition" };
        if (state.Leaderless is null or 0)
        {
            return Many(state.UnhealthyLeaders, $"under-replicated {noun}");
        }

        var more = state.UnhealthyLeaders - state.Leaderless;
        var others = more > 0 ? Invariant($" ({more:N0} more under-replicated)") : "";
        return $"{Many(state.Leaderless, noun)} with no leader{others}";
    }

    /// <summary>Returns a sentence after a space, or nothing.</summary>
    private static string UnreachableOf(SystemEvidence state, Tense t)
    {
        var names = state.Unreachable ?? [];
        var doubt = $"down, or only the gateway {t.Cannot} reach";
        return names switch
        {
            [] => "",
            _ when state.HavePeerContact => $" {string.Join(", ", names)} {t.Be(names.Count)} not reachable from this gateway.",
            [var only] => $" {only} {t.Is} {doubt} it.",
            [var one, var other] => $" {one} and {other} {t.Are} {doubt} them.",
            _ => $" {names.Count} members {t.Are} {doubt} them.",
        };
    }

    private static string UnreadableOf(SystemEvidence state)
    {
        List<string> parts = [.. state.UnreadableObjects?.Select(PhraseOf) ?? [], .. state.UnreadableParts ?? []];
        if (parts.Count <= 1)
        {
            return string.Concat(parts);
        }

        return $"{string.Join(", ", parts.SkipLast(1))}, or {parts[^1]}";
    }

    /// <summary>Such as "2 queues ('mail', 'video')".</summary>
    private static string PhraseOf(UnreadableObjects objects)
    {
        var names = objects.Names ?? [];
        var more = objects.Count > names.Count ? ", …" : "";
        return $"{Many(objects.Count, objects.Noun)} ({string.Join(", ", names.Select(name => $"'{name}'"))}{more})";
    }

    /// <summary>Kafka does not show whether such a group fails on its first record, or has begun at the end.</summary>
    private static string OfUncommitted(ProblemObject about, LagEvidence lag, Tense t) =>
        $"'{about.Name}' in {about.System} {t.Has} never committed an offset in '{about.Reads}', "
        + $"and {t.Is} up to {Many(lag.Behind, "record")} behind.";

    private static string OfLag(string kind, ProblemObject about, LagEvidence lag, Tense t)
    {
        var reader = $"'{about.Name}' in {about.System}";
        if (kind == ProblemKinds.ReaderBehind)
        {
            var age = Qualifier(lag.IsAtLeast) + Many((long?)lag.BehindSeconds, "second");
            return $"{reader} {t.Is} {age} behind '{about.Reads}'.";
        }

        var unit = lag.Unit?.TrimEnd('s') ?? "record";
        var verb = lag switch
        {
            { OpenTransactionAt: { } offset } => Invariant(
                $"{t.Is} blocked by a producer's open transaction at offset {offset} of partition {lag.Partition}, and {t.Is}"),
            { State: null } => t.Is,
            _ => $"{t.Has} {lag.State} and {t.Is}",
        };
        var loss = lag.Lost is null ? "" : $" It lost up to {Many(lag.Lost, unit)}, deleted unread.";
        var basis = lag.LacksCommit ? " Partitions without a commit count from their start." : "";
        var pauses = lag.RegularPauseSeconds is { } seconds
            ? $" Its last pauses were regular, and lasted about {FailureSentences.LengthOf(TimeSpan.FromSeconds(seconds))}."
            : "";
        return $"{reader} {verb} {Qualifier(lag.IsAtLeast)}{Many(lag.Behind, unit)} behind '{about.Reads}'.{loss}{basis}{pauses}";
    }
}
