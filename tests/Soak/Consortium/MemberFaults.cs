using Quorate.Contracts;
using Quorate.Simulation.Time;
using Quorate.Soak.Clients;
using Quorate.Soak.Network;

namespace Quorate.Soak.Consortium;

/// <summary>Each fault verifies what must hold while it lasts, and returns its description. The caller heals the cluster.</summary>
internal sealed class MemberFaults(MemberCluster cluster, SeededRandom random, bool isShort, CancellationToken cancel)
{
    private const int FillerBytes = 256 << 10;
    private const double LongShare = 0.1;

    /// <summary>Members close a connection that has been silent for 10 seconds.</summary>
    private static readonly TimeSpan LongHold = TimeSpan.FromSeconds(12);

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The faults that can be repeated, in the order in which a run cycles through them.</summary>
    public IReadOnlyList<Func<Task<string>>> Cycle =>
    [
        () => KillAsync(random.Pick(cluster.Members)),
        PauseAsync,
        () => PartitionAsync([random.Pick(cluster.Members)], isSilent: false),
        () => PartitionAsync(PickTwo(), isSilent: random.Chance(0.5)),
        KillAllAsync,
        () => PartitionAsync([random.Pick(cluster.Members)], isSilent: true),
        KillTwoAsync,
        CutPairAsync,
    ];

    public Task<string> KillAllAsync()
    {
        Member.Kill(cluster.Members);
        return Task.FromResult($"SIGKILL to all {cluster.Members.Count} members");
    }

    /// <summary>The member can dial only its bootstrap node, so the others must learn its address from that node.</summary>
    public async Task<string> MoveAsync()
    {
        var moved = random.Pick([.. cluster.Except(cluster.First)]);
        Member[] others = [.. cluster.Except(cluster.First, moved)];
        Member.Kill(moved);
        cluster.AssignAddress(moved);
        Array.ForEach(others, other => cluster.RelayOf(other).From(moved).Cut());
        cluster.Start(moved);
        var address = $"/tcp/{cluster.RelayOf(moved).Port}/";
        foreach (var other in others)
        {
            await UntilViewAsync(other, $"is connected to {moved.Name} at {address}", view =>
                view.Members.Any(each => each.Name == moved.Name && each.IsConnected && each.Address?.Contains(address, StringComparison.Ordinal) is true));
        }

        return $"{moved.Name} restarted at another address";
    }

    /// <summary>No member has the first blocks any more, so the newcomer can join only from a snapshot.</summary>
    public async Task<string> JoinAsync()
    {
        var (newcomer, first) = (cluster.Newcomer, cluster.First);
        await TrimAsync();

        // Members that propose the same change vote for one motion. A proposal with an unknown outcome can be repeated.
        var admission = new MotionRequest(Admit: new MemberSpec(newcomer.Name, newcomer.Name, newcomer.Key));
        await cluster.UntilAsync($"the members admit {newcomer.Name}", VoteAsync, cancel);
        cluster.Members.Add(newcomer);
        cluster.Start(newcomer);
        await UntilViewAsync(newcomer, "votes, and began with a snapshot", view =>
            view is { Votes: true, HasQuorum: true, Blocks: { OldestHeight: > 1, SnapshotHeight: not null } });
        return $"{newcomer.Name} admitted by vote, and joined from a snapshot";

        async Task<bool> VoteAsync()
        {
            foreach (var voter in cluster.Members)
            {
                if ((await first.Client.ConsortiumAsync(cancel))?.Members.Any(each => each.Name == newcomer.Name) is true)
                {
                    return true;
                }

                await voter.Client.ProposeAsync(admission, cancel);
            }

            return false;
        }
    }

    /// <summary>Five members need four votes, so the newcomer's is required.</summary>
    public Task<string> KillFounderAsync() => KillAsync(random.Pick([.. cluster.Except(cluster.Newcomer)]));

    public Task UntilWritesAsync(IEnumerable<Member> members) => Task.WhenAll(members.Select(member => cluster.UntilAsync(
        $"{member.Name} acknowledges a write", async () => await ProbeAsync(member.Client), cancel)));

    private async Task<string> KillAsync(Member member)
    {
        Member.Kill(member);
        await Task.WhenAll(UntilWritesAsync(cluster.Except(member)), HoldAsync());
        return $"SIGKILL to {member.Name}";
    }

    private async Task<string> PauseAsync()
    {
        var member = random.Pick(cluster.Members);
        member.Pause();
        await Task.WhenAll(UntilWritesAsync(cluster.Except(member)), HoldAsync());
        return $"SIGSTOP to {member.Name}";
    }

    /// <param name="isSilent">Connections stay open and deliver nothing. Otherwise they are reset.</param>
    private async Task<string> PartitionAsync(Member[] side, bool isSilent)
    {
        cluster.LinksAround(side).ForEach(isSilent ? (Link link) => link.Stall() : (Link link) => link.Cut());
        Member[] quorum = side.Length == 1 ? [.. cluster.Except(side)] : [];
        await Task.WhenAll(UntilWritesAsync(quorum), RequireNoWritesAsync(cluster.Except(quorum)), HoldAsync());
        return $"{string.Join(" and ", side.Select(member => member.Name))} partitioned {(isSilent ? "silently" : "with resets")}";
    }

    private async Task<string> KillTwoAsync()
    {
        var killed = PickTwo();
        Member.Kill(killed);
        await Task.WhenAll(RequireNoWritesAsync(cluster.Except(killed)), HoldAsync());
        return $"SIGKILL to {killed[0].Name} and {killed[1].Name}";
    }

    /// <summary>Both members still reach a quorum, so both must keep serving.</summary>
    private async Task<string> CutPairAsync()
    {
        var pair = PickTwo();
        Array.ForEach(cluster.LinksBetween(pair[0], pair[1]), link => link.Cut());
        await Task.WhenAll(UntilWritesAsync(cluster.Members), HoldAsync());
        return $"link between {pair[0].Name} and {pair[1].Name} cut";
    }

    /// <summary>Writes more than the members retain, and has them certify a snapshot.</summary>
    private async Task TrimAsync()
    {
        var (client, written) = (cluster.First.Client, 0);
        await cluster.UntilAsync("the filler is written", FillAsync, cancel);
        await cluster.UntilAsync("every member has trimmed its first block", IsTrimmedAsync, cancel);

        async Task<bool> FillAsync()
        {
            var answer = await client.PutAsync("soak/filler", new string('x', FillerBytes), expected: null, cancel);
            return answer.Outcome == Outcome.Done && (written += FillerBytes) >= 2 * Member.RetainedBytes;
        }

        async Task<bool> IsTrimmedAsync()
        {
            await client.ConsistencyAsync(cancel);
            var views = await Task.WhenAll(cluster.Members.Select(member => member.Client.ConsortiumAsync(cancel)));
            return views.All(view => view?.Blocks.OldestHeight > 1);
        }
    }

    private Task RequireNoWritesAsync(IEnumerable<Member> members) => Task.WhenAll(members.Select(async member =>
    {
        using var client = new KvClient(member.Address, ProbeTimeout);
        if (await ProbeAsync(client))
        {
            throw new SoakFailure($"{member.Name} acknowledged a write without a quorum");
        }
    }));

    private async Task<bool> ProbeAsync(KvClient client) => (await client.PutAsync("soak/probe", "", expected: null, cancel)).Outcome == Outcome.Done;

    private Task UntilViewAsync(Member member, string what, Func<ConsortiumView, bool> condition) =>
        cluster.UntilAsync($"{member.Name} {what}", async () => await member.Client.ConsortiumAsync(cancel) is { } view && condition(view), cancel);

    /// <summary>A fault lasts for at least three proposal timeouts.</summary>
    private Task HoldAsync() =>
        Task.Delay(!isShort && random.Chance(LongShare) ? LongHold : TimeSpan.FromMilliseconds(random.Between(1500, isShort ? 2000 : 4000)), cancel);

    private Member[] PickTwo()
    {
        var one = random.Pick(cluster.Members);
        return [one, random.Pick([.. cluster.Except(one)])];
    }
}
