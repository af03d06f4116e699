using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Tendermint.Receipts;

namespace Quorate.Tendermint.Tests.ClusterLinks;

/// <summary>A relay that drops, repeats, reorders, misdirects and forges. It has the key of one member in each cluster.</summary>
internal sealed class HostileRelay(Random random, IReadOnlyList<LinkEnd> ends, Action<string> count)
{
    private const int MaxKept = 12;

    private readonly List<(LinkEnd To, byte[] Proof)> _kept = [];

    public void Fetch(LinkEnd from)
    {
        _kept.Add((from.Peer, from.Chain.Prove(from.Name, random.Next(8) == 0 ? 0 : from.Peer.Link.Trust.Height)));
        if (_kept.Count > MaxKept)
        {
            _kept.RemoveAt(random.Next(_kept.Count));
        }
    }

    /// <summary>Submits any proof that it has kept, sometimes to another link or to the cluster that issued it.</summary>
    public void Submit()
    {
        if (_kept.Count > 0 && _kept[random.Next(2) == 0 ? ^1 : random.Next(_kept.Count)] is var (to, proof))
        {
            Submit(random.Next(6) == 0 ? ends[random.Next(ends.Count)] : to, proof);
        }
    }

    /// <summary>Claims that the next packet is a message which no application sent.</summary>
    public void Forge(LinkEnd from)
    {
        var (chain, to) = (from.Chain, from.Peer);
        var real = ClusterLinkProof.Decode(chain.Prove(from.Name, to.Link.Trust.Height));
        var packet = new Packet(0, long.MaxValue, LinkEnd.Message("forged"), default, null);
        var statement = new ClusterLinkResult.Statement(from.Name, from.Link.Peer, to.Link.Received, [packet], from.Link.Settled, []);
        var (members, faulty) = (chain.Validators, chain.Validators.Members.MinBy(member => member.Weight)!);
        var own = new ValidatorSet([faulty]);
        Submit(to, random.Next(6) switch
        {
            0 => real with { Result = real.Result is null ? null : real.Result with { Statement = statement } },
            1 => Forged(members, header => new(header, real.Headers[^1].Signed.Commit with { Height = header.Height, Block = header.ComputeHash() })),
            2 => Forged(members, header => chain.Sign(header, members, [faulty])),
            3 => Forged(members, header => chain.Sign(header, members, Enumerable.Repeat(faulty, 8))),
            4 => Forged(own, header => chain.Sign(header with { Validators = own.Hash, NextValidators = own.Hash }, own)),
            _ => Forged(members, _ => real.Headers[^1].Signed),
        });
        var corrupt = real.Encode();
        corrupt[random.Next(corrupt.Length)] ^= (byte)(1 << random.Next(8));
        Submit(to, corrupt);

        ClusterLinkProof Forged(ValidatorSet signers, Func<Header, SignedHeader> sign)
        {
            var result = chain.Forge(statement, sign).Result;
            return new([.. real.Headers.SkipLast(1), (result.Header, signers)], new(result.Leaf, result.Path, statement));
        }
    }

    private void Submit(LinkEnd to, ClusterLinkProof proof) => Submit(to, proof.Encode());

    private void Submit(LinkEnd to, byte[] proof)
    {
        var result = to.Chain.Apply(new ClusterLinkSubmit(to.Name, proof), "d");
        LinkFailure.Unless(result is not ClusterLinkResult.Froze, LinkInvariant.OnlyAuthentic, "the relay froze the link");
        count(Describe(result));
    }

    private static string Describe(CommandResult result) => result switch
    {
        ClusterLinkResult.Rejected rejected => $"proofs rejected as {rejected.Error}",
        ClusterLinkResult.Accepted { Delivered: 0, Refused: 0, Acknowledged: 0, Returned: 0 } => "proofs without news",
        _ => "proofs accepted",
    };
}
