using Quorate.Byzantine.Network;
using Quorate.Byzantine.Storage;
using Quorate.Logs.Logs;
using Quorate.Peers.Keys;

namespace Quorate.Byzantine.Engine;

internal sealed partial class BlockEngine
{
    /// <summary>A member that is behind, or absent from the votes, for a shorter time is merely the slowest.</summary>
    private const int LagToleranceMs = 1500;

    /// <summary>Every member submits a record several times a second, so this long without a block means that there is no quorum.</summary>
    private const int QuorumSilenceMs = 3000;

    private volatile MemberStatus _status;
    private long? _lastBlockAtMs;
    private long? _behindSinceMs;

    // The height at the last two samples, which are LagToleranceMs apart.
    private (long AtMs, long Last, long Previous) _sampled;

    public MemberStatus Status => _status;

    public string? Problem => _status.Problem;

    public Task<LogHealth> CheckAsync(CancellationToken cancel)
    {
        var status = _status;
        LogCopy[] copies = [.. status.Members.Select(each => new LogCopy(each.Name, each.Address ?? "", each.Name == status.Proposer, each.IsHealthy))];
        return Task.FromResult(new LogHealth(copies, (copies.Length * 2 / 3) + 1));
    }

    private static string? DescribeQuorum(IReadOnlyList<PeerStatus> members) => members.Where(each => !each.IsHealthy).ToList() is [_, ..] missing
        ? $"Blocks need votes from over two thirds of the weight. Members that are missing: {string.Join(", ", missing.Select(each => each.Name))}."
        : "No block with a record of this process has been committed recently.";

    private void Keep(Evidence evidence, ValidatorSet validators)
    {
        if (!IsPardoned(evidence) && validators.MemberOf(evidence.Signer) is { } member)
        {
            Persist(() =>
            {
                if (_resources.Evidence.Add(member.Name, evidence, OldestEvidenceHeight))
                {
                    MemberLog.DoubleSigning(_logger, member.Name, evidence.First.Height, evidence.First.Round);
                }
            });
        }
    }

    private void PublishStatus()
    {
        var (now, node, chain, blocks) = (NowMs, _node, _executor.Chain, _resources.Blocks);
        _behindSinceMs = node is { IsBehind: true } or { NeedsSnapshot: true } ? _behindSinceMs ?? now : null;
        _sampled = now - _sampled.AtMs < LagToleranceMs ? _sampled : (now, chain.Height - 1, _sampled.Last);
        var member = _executor.OwnerOf(OwnKey);
        var phase = _halt is DivergedException ? MemberPhase.Diverged
            : _halt is not null ? MemberPhase.Failed
            : node is null ? MemberPhase.Starting
            : member is null && _network.Links.Count == 0 ? MemberPhase.NotAdmitted
            : member is null || now - _behindSinceMs >= (Link.IsUp ? LagToleranceMs : 0) ? MemberPhase.CatchingUp
            : MemberPhase.Running;
        var divergences = Divergences(member);
        var observed = node?.Statuses();
        PeerStatus[] members = [.. chain.Validators.Members.Select((each, position) => Describe(each, observed?[position], phase, divergences))];
        var hasQuorum = phase == MemberPhase.Running && Link.IsUp && now - _lastBlockAtMs < QuorumSilenceMs;
        var tolerance = chain.Validators.FaultTolerance(each => members[chain.Validators.IndexOf(each.Key)].IsHealthy);
        var status = _status with
        {
            Member = member,
            Votes = node is { IsVoting: true, IsJoining: false } && chain.Validators.IndexOf(OwnKey) >= 0,
            Phase = phase,
            Problem = DescribePhase(phase) ?? (hasQuorum ? null : DescribeQuorum(members)),
            Height = chain.Height - 1,
            Round = node?.Round ?? 0,
            Step = (node?.CurrentStep ?? RoundStep.Propose).ToString().ToLowerInvariant(),
            Proposer = node?.Proposer.Name,
            SinceLastBlock = now - _lastBlockAtMs is { } since ? TimeSpan.FromMilliseconds(since) : null,
            HasQuorum = hasQuorum,
            FaultTolerance = phase != MemberPhase.Running ? null : hasQuorum ? Math.Max(tolerance, 0) : 0,
            Members = members,
            Evidence = _resources.Evidence.All,
            Divergences = divergences,
            SnapshotHeight = _resources.Snapshots.Current?.File.Height,
            OldestHeight = blocks.First,
            OldestReceiptIndex = (blocks.FirstIndex ?? _executor.Index) + 1,
            BlockBytes = blocks.Bytes,
            SnapshotFailure = _fetchFailure ?? _checkpoints.Failure,
        };
        LogChange(status);
        _status = status;
        _network.Announce(_halt is DivergedException own ? new PhaseReport(phase, own.Height, own.Entry) : new PhaseReport(phase));
    }

    private void LogChange(MemberStatus status)
    {
        if (status.Phase != _status.Phase && status.Phase is MemberPhase.NotAdmitted or MemberPhase.Running)
        {
            if (DescribePhase(status.Phase) is { } problem)
            {
                MemberLog.Waiting(_logger, problem);
            }
            else
            {
                MemberLog.Running(_logger, status.Member, status.Height);
            }
        }
    }

    private string? DescribePhase(MemberPhase phase) => phase switch
    {
        MemberPhase.Starting when LacksInitialState =>
            "The member waits for a peer to send the backup that the genesis names. If no member has it, stop one and run 'quorate restore --genesis'.",
        MemberPhase.Starting => "The member is replaying its blocks.",
        MemberPhase.CatchingUp => "The member is catching up with its peers.",
        MemberPhase.NotAdmitted => $"Key {_status.Key} is not admitted, or no member is reachable. The process waits until the members vote to admit it.",
        MemberPhase.Diverged when _halt is DivergedException own =>
            $"This member diverged at entry {own.Entry} of block {own.Height}. {own.Message} Check that it runs the same release as the others. "
            + $"Then delete the folders {MemberDirectory.SnapshotsFolder} and {MemberDirectory.BlocksFolder} in its data directory, and restart it.",
        MemberPhase.Failed => _halt?.Message,
        _ when _resources.Signing is null && _executor.Chain.Validators.IndexOf(OwnKey) >= 0 =>
            "The signing record of this key is missing, so the key does not vote. Create a new data directory, and have the members vote to replace the key.",
        _ => null,
    };

    private PeerStatus Describe(Validator member, ValidatorStatus? observed, MemberPhase ownPhase, List<Divergence> divergences)
    {
        var (id, isSelf, host, link) = (PeerOf(member.Key), member.Key == OwnKey, _resources.Host, _network.Find(member.Key));
        var (key, phase) = (id.ToString(), isSelf ? ownPhase : link?.Report?.Phase);
        var votes = observed is { IsConnected: true, IsVoting: true } && (observed.MissedHeights == 0 || observed.LastVoteHeight >= _sampled.Previous);
        return new PeerStatus(member.Name, _executor.Roster?.Get(member.Name)?.Organization ?? "", member.Weight, key)
        {
            GatewayKeys = [.. member.GatewayKeys.Select(each => PeerOf(each).ToString())],
            IsSelf = isSelf,
            IsConnected = isSelf || link is not null,
            IsHealthy = votes && phase == MemberPhase.Running && !(isSelf && _network.IsMuted)
                && _resources.Evidence.All.All(each => each.Key != key) && divergences.TrueForAll(each => each.Member != member.Name),
            Address = (isSelf ? host.Addresses : host.AddressesOf(id)) is [var address, ..] ? address.ToString() : null,
            LastError = isSelf ? null : host.LastError(id),
            RoundTrip = link?.Stream.Connection.RoundTrip,
            Height = isSelf ? _executor.Chain.Height - 1 : observed?.Height - 1,
            Phase = phase,
            MissedVotes = (int)Math.Min(observed?.MissedHeights ?? 0, int.MaxValue),
            LastVoteHeight = observed?.LastVoteHeight,
        };
    }

    private PeerId PeerOf(PublicKey key) => _resources.Signer.PeerOf(key);

    /// <summary>This process's own divergence, those that the log proves, and those that peers report about themselves.</summary>
    private List<Divergence> Divergences(string? member)
    {
        var found = new List<Divergence>();
        if (_halt is DivergedException own)
        {
            found.Add(new Divergence(member ?? _status.Key, own.Height, own.Entry, own.Message));
        }

        found.AddRange(Link.Cluster.Peek(state => state.Consortium.Divergences.ToList()).Select(each => new Divergence(
            each.Member, 0, each.Mark, $"Its state differs from the snapshot that a quorum signed. Tables: {string.Join(", ", each.Tables)}.")));
        foreach (var link in _network.Links)
        {
            if (link.Report is { Phase: MemberPhase.Diverged } report && _executor.OwnerOf(link.Key) is { } name)
            {
                found.Add(new Divergence(name, report.Height, report.Entry, "It reports that it differs from the quorum, and has stopped serving."));
            }
        }

        return [.. found.DistinctBy(each => each.Member)];
    }
}
