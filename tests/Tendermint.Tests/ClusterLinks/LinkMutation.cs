using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;

namespace Quorate.Tendermint.Tests.ClusterLinks;

/// <summary>What must hold for two linked clusters.</summary>
public enum LinkInvariant
{
    /// <summary>The target queue gets each message at most once, in the order of sending.</summary>
    DeliveredOnceInOrder,

    /// <summary>No delivered message is also a dead letter at its sender.</summary>
    NeverBoth,

    /// <summary>Each message is waiting, delivered or returned.</summary>
    NeverLost,

    /// <summary>Each delivered message was sent on that link, and no forgery freezes a link.</summary>
    OnlyAuthentic,

    /// <summary>After every step, the users' balances in both clusters and the credit in transit have a constant sum.</summary>
    CreditIsConserved,

    /// <summary>No link creates more credit than its limit.</summary>
    CreditIsLimited,

    /// <summary>Two headers of one height, submitted together or separately, stop all deliveries.</summary>
    ConflictFreezes,

    /// <summary>A replica that restarts from snapshots has the hash and size of one that never restarts.</summary>
    SameState,

    /// <summary>An honest relay settles every packet within 60 rounds.</summary>
    Progress,
}

/// <summary>A bug that is injected into the links to verify the checks.</summary>
public enum LinkMutation
{
    None,
    NumberAcceptedAgain,
    SenderDecidesTimeout,
    BlockedPacketSkipped,
    SignaturesNotChecked,
    AnyMembersTrusted,
    LinkNameNotChecked,
    EscrowSkipped,
    CreditLimitIgnored,
    ConflictIgnored,
    HeadersLostInRestart,
    ChangesNotFollowed,
}

internal sealed class LinkFailure(LinkInvariant invariant, string detail) : Exception($"{invariant}: {detail}")
{
    public LinkInvariant Invariant => invariant;

    public static void Unless(bool condition, LinkInvariant invariant, string detail)
    {
        if (!condition)
        {
            throw new LinkFailure(invariant, detail);
        }
    }
}

/// <summary>Alters a link before or after the production code applies a command to it.</summary>
internal sealed class MutatedLinks(LinkMutation mutation, TestChain chain) : StateRules, IChainVerifier, IVerifier
{
    private string _link = "";

    public string Cluster => chain.Genesis.Hash.ToString();

    private ChainVerifier Verifier => new(chain.Genesis.Hash, this);

    public override CommandResult Apply(Command command, ClusterState state, in ApplyContext context)
    {
        var table = state.ClusterLinks;
        if (command is not ClusterLinkCommand { Name: var name } || table.Get(_link = name) is not { } before)
        {
            return base.Apply(command, state, context);
        }

        if (mutation == LinkMutation.SenderDecidesTimeout && before.Pending is [.., var last] && last.DeadlineMs < context.Time.UnixMs)
        {
            table.Close(before, force: true, context);
            before = table.Get(name)! with { IsClosed = false };
        }

        table.Store((mutation, command) switch
        {
            (LinkMutation.NumberAcceptedAgain, ClusterLinkSubmit) when before.Received > 0 => before with { Received = before.Received - 1 },
            (LinkMutation.BlockedPacketSkipped, _) when before.Blocked is not null => before with { Received = before.Received + 1, Blocked = null },
            (LinkMutation.CreditLimitIgnored, _) => before with { Settings = before.Settings with { CreditLimit = long.MaxValue } },
            (LinkMutation.AnyMembersTrusted, ClusterLinkSubmit submit) when VerifyPeerProof(submit.Proof, out _) is { } proof =>
                before with { Trust = new PeerTrust(proof.Headers[^1].Members, before.Trust.VerifiedAtMs) },
            _ => before,
        });
        var result = base.Apply(command, state, context);
        if (mutation == LinkMutation.EscrowSkipped && command is ClusterLinkTransfer transfer && result is ClusterLinkResult.Escrowed)
        {
            state.Ledger.Post(before.Account, transfer.From, transfer.Amount, memo: null, context);
        }

        var after = table.Get(name)!;
        table.Store(mutation switch
        {
            LinkMutation.ConflictIgnored => after with { Trust = after.Trust with { Conflict = null } },
            LinkMutation.ChangesNotFollowed => after with { Trust = after.Trust with { Members = before.Trust.Members } },
            _ => after,
        });
        return result;
    }

    public void Restarted(ClusterState state)
    {
        foreach (var link in state.ClusterLinks.All().Where(_ => mutation == LinkMutation.HeadersLostInRestart).ToList())
        {
            state.ClusterLinks.Store(link with { Trust = link.Trust with { Headers = [] } });
        }
    }

    public bool Verify(PublicKey key, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
        mutation == LinkMutation.SignaturesNotChecked || chain.Verify(key, message, signature);

    public DoubleVote? VerifyEvidence(ReadOnlyMemory<byte> evidence) => Verifier.VerifyEvidence(evidence);

    public PeerGenesis? ReadGenesis(string json) => Verifier.ReadGenesis(json);

    public PeerProof? VerifyPeerProof(ReadOnlyMemory<byte> proof, out int signatures) => Verifier.VerifyPeerProof(proof, out signatures) switch
    {
        { Statement: { } statement } proved when mutation == LinkMutation.LinkNameNotChecked => proved with { Statement = statement with { Name = _link } },
        var proved => proved,
    };
}
