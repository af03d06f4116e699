namespace Quorate.Node.Commands;

/// <summary>
/// Predicts whether the rollout of a StatefulSet keeps the quorum. Kubernetes deletes surplus pods at once. It then restarts
/// the others from the last to the first, and waits only for the pods that it has already restarted.
/// </summary>
/// <param name="Pods">The nodes after the rollout, by ordinal.</param>
/// <param name="Voters">The current voters.</param>
/// <param name="Healthy">The voters that could take over now, and the leader.</param>
internal sealed record RolloutCheck(IReadOnlyList<string> Pods, IReadOnlySet<string> Voters, IReadOnlySet<string> Healthy)
{
    /// <summary>The members that are to be voters. A rollout waits for each of their pods until it has its vote.</summary>
    public IReadOnlySet<string> Joining { get; init; } = new HashSet<string>();

    /// <summary>The reason to stop the rollout, with the remedy; null if it is safe.</summary>
    public string? Objection(bool restartsNodes)
    {
        var dropped = Voters.Where(IsDropped).Order(StringComparer.Ordinal).ToList();
        if (dropped.Count > 0)
        {
            return $"this change deletes the pods of the voters {string.Join(", ", dropped)}. "
                + "Run 'quorate members remove' for each of them first.";
        }

        // A single node cannot restart without an outage.
        if (!restartsNodes || (Pods.Count == 1 && Voters.Count == 1))
        {
            return null;
        }

        var voters = Voters.ToHashSet();
        var up = Healthy.ToHashSet();
        foreach (var pod in Pods.Reverse())
        {
            var down = voters.Where(voter => voter != pod && !up.Contains(voter)).Order(StringComparer.Ordinal).ToList();
            var remaining = voters.Count(voter => voter != pod && up.Contains(voter));
            if (down.Count > 0 && remaining <= voters.Count / 2)
            {
                return $"restarting {pod} would lose the quorum, because these voters are behind, partitioned or down: {string.Join(", ", down)}. "
                    + "Repair them first. If the repair needs this change, upgrade with nodes.updateStrategy=OnDelete, "
                    + "and delete their pods.";
            }

            up.Add(pod);
            if (Joining.Contains(pod))
            {
                voters.Add(pod);
            }
        }

        return null;
    }

    /// <summary>A voter with another kind of name runs outside of the StatefulSet.</summary>
    private bool IsDropped(string voter)
    {
        var prefix = Pods[0][..(Pods[0].LastIndexOf('-') + 1)];
        return !Pods.Contains(voter)
            && voter.StartsWith(prefix, StringComparison.Ordinal)
            && voter[prefix.Length..].All(char.IsAsciiDigit);
    }
}
