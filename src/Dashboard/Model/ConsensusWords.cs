namespace Quorate.Dashboard.Model;

/// <summary>The sentences about consensus in Byzantine mode.</summary>
internal static class ConsensusWords
{
    /// <summary>Whether writes work, which members are faulty, and what the next fault does.</summary>
    public static QuorumSentence Sentence(ConsortiumView view, Text text)
    {
        var voting = view.VotingMembers();
        if (view.Phase != MemberPhases.Running)
        {
            var isTransient = view.Phase is MemberPhases.Starting or MemberPhases.CatchingUp;
            return new(isTransient ? Severity.Unknown : Severity.Critical, text.Word("OwnPhase", view.Phase));
        }

        if (!view.HasQuorum)
        {
            return new(Severity.Critical, view.IsAlone() ? text["Consensus.Alone"] : text["Consensus.Halted", voting.Count, view.Members.Count]);
        }

        var accused = view.Members.ToLookup(view.StandingOf, member => member.Name);
        string?[] parts =
        [
            Accusation("Consensus.SignedTwice", MemberStandings.DoubleSigned),
            Accusation("Consensus.HasDiverged", MemberStandings.Diverged),
            text["Consensus.Voting", voting.Count, view.Members.Count],
            Tolerance(view, text),
        ];
        var severity = (parts[0] ?? parts[1]) is not null ? Severity.Critical
            : voting.Count < view.Members.Count ? Severity.Warning
            : view.FaultTolerance is null ? Severity.Unknown
            : Severity.Healthy;
        return new(severity, string.Join(text["Quorum.Comma"], parts.OfType<string>()));

        string? Accusation(string key, string standing) =>
            accused.Contains(standing) ? text[key, string.Join(text["Quorum.Comma"], accused[standing])] : null;
    }

    /// <summary>What happens if a member stops voting now.</summary>
    public static QuorumSentence Without(ConsortiumView view, ConsortiumMemberView member, Text text)
    {
        var weights = view.VotingMembers().Where(other => other.Name != member.Name).Select(other => other.Weight).ToList();
        var untrusted = view.Members.Where(other => other.Name != member.Name && other.IsConnected && view.EvidenceAgainst(other).Any());
        return weights.Sum() + untrusted.Sum(other => other.Weight) < view.QuorumWeight ? new(Severity.Critical, text["Consensus.WouldHalt"])
            : weights.Sum() < view.QuorumWeight ? new(Severity.Critical, text["Consensus.WouldDependOnFaulty"])
            : weights.Sum() - weights.Max() < view.QuorumWeight ? new(Severity.Warning, text["Consensus.WouldBeFragile"])
            : new(Severity.Healthy, text["Consensus.WouldContinue"]);
    }

    /// <summary>The area of a policy.</summary>
    public static string Area(string area, Text text) => area == AccessAreas.Everything ? text["Policies.AllAreas"] : text.Word("Area", area);

    private static string Tolerance(ConsortiumView view, Text text) => view.FaultTolerance switch
    {
        null => text["Consensus.ToleranceUnknown"],
        0 => text["Consensus.NoTolerance"],
        var faults => text.Count("Consensus.Tolerates", faults.Value),
    };
}
