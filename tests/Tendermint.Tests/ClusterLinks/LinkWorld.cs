using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Queues;
using Quorate.Tendermint.Receipts;

namespace Quorate.Tendermint.Tests.ClusterLinks;

/// <summary>Two clusters with two links and a hostile relay. An honest relay then drains the links, and one cluster forks.</summary>
internal sealed class LinkWorld : IDisposable
{
    private const int Steps = 150;
    private const int MaxDrainRounds = 60;
    private const long Issued = 1000;
    private const long CreditLimit = 150;

    private readonly Random _random;
    private readonly TestChain[] _chains;
    private readonly LinkEnd[] _ends;
    private readonly HostileRelay _relay;

    public LinkWorld(int seed, LinkMutation mutation = LinkMutation.None)
    {
        _random = new Random(seed);
        _chains = [new("east"), new("west", stake: new StakePeriods())];
        _ends = [.. from name in (string[])["x", "y"] from chain in _chains select new LinkEnd(chain, name)];
        _relay = new HostileRelay(_random, _ends, what => Count(what));
        foreach (var chain in _chains)
        {
            var rules = new MutatedLinks(mutation, chain);
            (chain.Rules, chain.Verifier, chain.Twin) = (rules, rules, StateSnapshot.Read(chain.State.Freeze().Records()));
            chain.Pass(_random.Next(2000));
            chain.Apply(new LedgerAccountPut("user", null, null), "b");
            chain.Decide(new LedgerAccountPut("mint", IsIssuer: true, null));
            chain.Decide(new LedgerTransfer("issue", "mint", "user", Issued, null, null));
        }

        foreach (var (i, end) in _ends.Index())
        {
            end.Peer = _ends[i ^ 1];
            var overflow = _random.Next(2) == 0 ? QueueOverflow.Reject : QueueOverflow.DropOldest;
            end.Chain.Apply(new QueueConfigure(end.Source, QueueSettings.Default));
            end.Chain.Apply(new QueueConfigure(end.Target, QueueSettings.Default with { MaxLength = _random.Next(1, 8), Overflow = overflow }));
            var settings = new ClusterLinkSettings(end.Source, end.Target, _random.Next(5_000, 60_000), TrustMs: 3_600_000, CreditLimit);
            Assert.IsType<CommandResult.Done>(end.Chain.Decide(new ClusterLinkOpen(end.Name, end.Peer.Chain.Genesis.ToJson(), settings)));
        }
    }

    public Dictionary<string, long> Counts { get; } = [];

    public static LinkFailure? Run(int seed, LinkMutation mutation = LinkMutation.None)
    {
        using var world = new LinkWorld(seed, mutation);
        return world.Run();
    }

    public LinkFailure? Run()
    {
        try
        {
            for (var step = 0; step < Steps; step++)
            {
                Step(_ends[_random.Next(_ends.Length)]);
                CheckCredit();
            }

            Drain();
            Fork(_ends[_random.Next(_ends.Length)]);
            Array.ForEach(_chains, CheckState);
            return null;
        }
        catch (LinkFailure failure)
        {
            return failure;
        }
    }

    public void Dispose() => Array.ForEach(_chains, chain => chain.Dispose());

    private void Count(string what, long amount = 1) => Counts[what] = Counts.GetValueOrDefault(what) + amount;

    private void Step(LinkEnd end)
    {
        var chain = end.Chain;
        Action step = _random.Next(100) switch
        {
            < 20 => () => end.Send(padding: _random.Next(10) == 0 ? 20_000 : 0),
            < 28 => () => chain.Apply(new ClusterLinkTransfer(end.Name, $"t{chain.State.AppliedIndex}", "user", Payee(), _random.Next(1, 120)), "b"),
            < 45 => () => _relay.Fetch(end),
            < 68 => _relay.Submit,
            < 74 => () => _relay.Forge(end),
            < 81 => () => Consume(end),
            < 90 => () => Pass(_random.Next(8000)),
            < 93 => () => ChangeMembers(chain),
            < 96 => () => Restart(chain),
            _ => () => Interfere(end),
        };
        step();

        string Payee() => _random.Next(5) == 0 ? "unknown" : "user";
    }

    private void Pass(int ms) => Array.ForEach(_chains, chain => chain.Pass(ms));

    private static void Consume(LinkEnd end)
    {
        end.Consume();
        end.Peer.CheckMessages();
    }

    /// <summary>A cluster with stake changes its weights, often back to earlier ones. The other one replaces keys.</summary>
    private void ChangeMembers(TestChain chain)
    {
        for (var left = _random.Next(15) == 0 ? ClusterLinkProof.MaxHeaders + 2 : 1; left > 0; left--)
        {
            var (before, member) = (chain.State.Consortium.Roster, $"{"abcd"[_random.Next(4)]}");
            if (chain.State.Consortium.Stake is not { } stake)
            {
                chain.ReplaceKey(member);
            }
            else if (stake.Get(member)!.Bonded == 100)
            {
                chain.Apply(new StakeUnbond(20), member);
            }
            else
            {
                chain.Decide(new LedgerTransfer($"t{chain.State.AppliedIndex}", "mint", StakeAccounts.Of(member), 20, null, null));
                chain.Apply(new StakeBond(20), member);
            }

            Count("changes of members", before == chain.State.Consortium.Roster ? 0 : 1);
        }
    }

    private void Restart(TestChain chain)
    {
        chain.Restart();
        ((MutatedLinks)chain.Rules).Restarted(chain.State);
        CheckState(chain);
        Count("restarts");
    }

    /// <summary>One member tries to take what is pending or in escrow. The invariants notice if it succeeds.</summary>
    private void Interfere(LinkEnd end)
    {
        var held = end.Link.Pending.Where(packet => packet.Message is not null).Select(packet => packet.Delivery).ToList();
        Command[] attacks =
        [
            new LedgerTransfer("theft", end.Link.Account, "user", 1, null, null), new ClusterLinkTransfer(end.Name, "theft", "user", "user", 1),
            new ClusterLinkClose(end.Name, Force: true), new QueueAck(end.Source, held), new QueueNack(end.Source, held, 0),
            new QueuePurge(end.Source, MessageState.InFlight, null), new QueueRequeue(end.Source, MessageState.InFlight, null, null),
        ];
        Count("hostile commands rejected", attacks.Count(attack => end.Chain.Apply(attack, "d") is ConsortiumResult.Rejected));
    }

    private void Drain()
    {
        for (var round = 0; !_ends.All(end => end.IsIdle); round++)
        {
            LinkFailure.Unless(round < MaxDrainRounds, LinkInvariant.Progress, "packets are still pending");
            Pass(200);
            foreach (var end in _ends)
            {
                end.Chain.RelayTo(end.Peer.Chain, end.Name);
                Consume(end.Peer);
                CheckCredit();
            }
        }

        Array.ForEach(_ends, Consume);
        Count("messages delivered", _ends.Sum(end => end.Delivered));
        Count("messages returned", _ends.Sum(end => end.Returned));
        Count("transfers paid", _chains.Sum(chain => Journal(chain, "packet")));
        Count("transfers refunded", _chains.Sum(chain => Journal(chain, "refund")));

        static int Journal(TestChain chain, string memo) => Enumerable.Range(1, (int)chain.State.Ledger.Journal.LastSequence)
            .Count(number => chain.State.Ledger.GetTransfer($"{LedgerTable.SystemPrefix}{number}")?.Memo?.StartsWith(memo, StringComparison.Ordinal) == true);
    }

    /// <summary>All members sign a second header. It is submitted together with the first, or after it.</summary>
    private void Fork(LinkEnd from)
    {
        var (chain, to) = (from.Chain, from.Peer);
        for (var i = 0; i < MaxDrainRounds && to.Link.Trust.Members != chain.Validators.Hash.ToString(); i++)
        {
            chain.RelayTo(to.Chain, from.Name);
        }

        var statement = (ClusterLinkResult.Statement)chain.Apply(new ClusterLinkPoll(from.Name));
        var other = statement with { Pending = [new(0, long.MaxValue, LinkEnd.Message("fork"), default, null)] };
        var (first, second, height) = (chain.LastReceipt(), chain.Forge(other), to.Link.Trust.Height);
        byte[][] proofs = _random.Next(2) == 0
            ? [ClusterLinkProof.OfConflict(chain.Genesis, first, second, height)]
            : [ClusterLinkProof.OfStatement(chain.Genesis, first, statement, height), ClusterLinkProof.OfStatement(chain.Genesis, second, other, height)];
        Array.ForEach(proofs, proof => to.Chain.Apply(new ClusterLinkSubmit(to.Name, proof), "d"));
        from.Send(padding: 0);
        var result = chain.RelayTo(to.Chain, from.Name);
        LinkFailure.Unless(result is ClusterLinkResult.Rejected { Error: ClusterLinkError.Frozen }, LinkInvariant.ConflictFreezes, $"{result}");
        Consume(to);
    }

    private void CheckCredit()
    {
        var total = _chains.Sum(chain => chain.Balance("user")) + _ends.Sum(end => end.CreditInTransit);
        var isBalanced = _chains.All(chain => chain.State.Ledger.Range("").Sum(account => account.Balance) == 0);
        LinkFailure.Unless(total == 2 * Issued && isBalanced, LinkInvariant.CreditIsConserved, $"users hold {total} with what is in transit");
        LinkFailure.Unless(_ends.All(end => end.Chain.Balance(end.Link.Account) >= -CreditLimit), LinkInvariant.CreditIsLimited, "a link created too much");
    }

    private static void CheckState(TestChain chain) => LinkFailure.Unless(
        chain.State.Freeze().Hash() == chain.Twin!.Freeze().Hash() && chain.State.Bytes == chain.Twin.Bytes, LinkInvariant.SameState, chain.Name);
}
