using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Queues;
using Quorate.Tendermint.Founding;
using Quorate.Tendermint.Receipts;
using static Quorate.Core.StateMachine.Consortium.ClusterLinks.ClusterLinkResult;

namespace Quorate.Tendermint.Tests.ClusterLinks;

/// <summary>East and west are linked by "x". In each, member b owns the account "user" with 1,000.</summary>
public sealed class LinkTests : IDisposable
{
    private const long TimeoutMs = 60_000;
    private const long TrustMs = 600_000;

    private static readonly ClusterLinkSettings Settings = new("out", "in", TimeoutMs, TrustMs, CreditLimit: 100);

    private readonly TestChain _east = new("east", policies: new MemberPolicy("ledger", "guarded", ["a"], 1));
    private readonly TestChain _west = new("west", quotaBytes: 1 << 20, new StakePeriods(EvidenceMs: TrustMs, UnbondingMs: 2 * TrustMs));

    public LinkTests()
    {
        foreach (var (chain, peer) in new[] { (_east, _west), (_west, _east) })
        {
            chain.Apply(new QueueConfigure("out", QueueSettings.Default));
            chain.Apply(new QueueConfigure("in", QueueSettings.Default));
            chain.Apply(new LedgerAccountPut("user", null, null), "b");
            chain.Decide(new LedgerAccountPut("mint", IsIssuer: true, null));
            chain.Decide(new LedgerTransfer("issue", "mint", "user", 1000, null, null));
            Assert.IsType<CommandResult.Done>(chain.Decide(new ClusterLinkOpen("x", peer.Genesis.ToJson(), Settings)));
        }
    }

    private MessageQueue Source => _east.State.Queues.Get("out")!;

    private MessageQueue Target => _west.State.Queues.Get("in")!;

    [Fact]
    public void Open_NeedsAMotion_AndNamesAnInvalidField()
    {
        using var other = new TestChain("other");
        var open = new ClusterLinkOpen("y", _west.Genesis.ToJson(), Settings with { Source = "other" });
        (string, ClusterLinkOpen)[] invalid =
        [
            ("name", open with { Name = "a/b" }), ("genesis", open with { Genesis = "{" }), ("genesis", open with { Genesis = _east.Genesis.ToJson() }),
            ("genesis", new("x", other.Genesis.ToJson(), Settings)), ("source", open with { Settings = Settings }), ("source", open with { Name = "x" }),
            ("target", open with { Settings = open.Settings with { Target = "other" } }),
            ("timeoutMs", open with { Settings = open.Settings with { TimeoutMs = 0 } }),
            ("trustMs", open with { Settings = open.Settings with { TrustMs = 2 * TrustMs } }),
            ("creditLimit", open with { Settings = open.Settings with { CreditLimit = -1 } }),
        ];

        Assert.Equal(RejectionKind.NeedsSupermajority, KindOf(_east.Apply(open)));
        Assert.All(invalid, each => Assert.Equal(each.Item1, Assert.IsType<ConsortiumResult.Rejected>(_east.Decide(each.Item2)).Subject));
    }

    [Fact]
    public void InvalidGenesisFiles_ExhaustOnlyTheSignersBudget()
    {
        var propose = MotionPropose.Of(new ClusterLinkOpen("y", new string(' ', 200_000), Settings), ttlMs: 1000);

        Assert.Equal(
            [RejectionKind.Invalid, RejectionKind.Invalid, RejectionKind.LimitReached, RejectionKind.Invalid],
            "ddda".Select(member => KindOf(_east.Apply(propose, $"{member}"))).ToList());
    }

    [Fact]
    public void Message_ArrivesOnce_WithItsPriorityAndHeaders()
    {
        _east.Apply(new QueueEnqueue("out", [LinkEnd.Message("one") with { Priority = 7, Headers = [new("k", "v")] }]));
        var submit = new ClusterLinkSubmit("x", _east.Prove("x", afterHeight: 0));

        Assert.Equal(1, Assert.IsType<Accepted>(_west.Apply(submit)).Delivered);
        Assert.Equal(0, Assert.IsType<Accepted>(_west.Apply(submit)).Delivered);
        var message = Assert.Single(Target.Browse(MessageState.Ready));
        Assert.Equal(("one", 7, "v"), (LinkEnd.TextOf(message), message.Priority, message.Headers.Single().Value));
        Assert.Equal(1, Source.InFlight);
        Assert.Equal(1, Assert.IsType<Accepted>(_west.RelayTo(_east, "x")).Acknowledged);
        Assert.Equal((0, 1), (Source.InFlight, Source.Counters.Acked));
    }

    [Fact]
    public void LatePackets_AreReturnedOnlyByTheReceiversRefusal()
    {
        Enqueue(1);
        Send("t", 1000);
        Pass(TimeoutMs + 1000);

        Assert.Equal(2, Assert.IsType<Accepted>(_east.RelayTo(_west, "x")).Refused);
        Assert.Equal((0, 0), (Source.Dead, _east.Balance("user")));
        Assert.IsType<LedgerResult.AccountInUse>(_east.Apply(new LedgerAccountDelete("user"), "b"));
        Assert.Equal(2, Assert.IsType<Accepted>(_west.RelayTo(_east, "x")).Returned);
        Assert.Equal(("link:x (TimedOut)", 1000), (Source.Browse(MessageState.Dead).Single().Consumer, _east.Balance("user")));

        _east.Apply(new QueueRedrive("out", null, null));
        Exchange();
        Assert.Equal((1, 0), (Target.Ready, _west.Link("x").Refusals.Count));
    }

    [Fact]
    public void Credit_IsCreatedUpToTheLimit_AndCanReturnBeyondIt()
    {
        _east.Decide(new ClusterLinkOpen("x", _west.Genesis.ToJson(), Settings with { CreditLimit = 0 }));
        Assert.Equal(new Escrowed(1), Send("t", 100));
        Assert.Equal(new Escrowed(null), Send("t", 100));
        Assert.IsType<LedgerResult.IdReused>(Send("t", 100, to: "other"));
        Send("over", 1);
        Send("reserved", 1, to: StakeAccounts.Bonded);
        Exchange();
        Assert.Equal((900, 1100, -100), (_east.Balance("user"), _west.Balance("user"), _west.Balance(_west.Link("x").Account)));
        Assert.Equal(new PacketRefusal(3, PacketFault.AccountNotFound), _east.Link("x").LastReturn);

        _west.Apply(new ClusterLinkTransfer("x", "too-much", "user", "user", 101), "b");
        _west.Apply(new ClusterLinkTransfer("x", "back", "user", "user", 100), "b");
        Exchange();
        Exchange();
        Assert.Equal((1000, 1000, 0), (_east.Balance("user"), _west.Balance("user"), _east.Balance(_east.Link("x").Account)));
    }

    [Fact]
    public void OneMember_CannotUseAnothersAccount_OrWhatALinkHolds()
    {
        Enqueue(1);
        Send("t", 10);
        _east.Apply(new ClusterLinkPoll("x"));
        var (link, delivery) = (_east.Link("x"), Source.Browse(MessageState.InFlight).Single().Receipt);
        Command[] owned = [new QueueAck("out", [delivery]), new QueueDelete("out"), new ClusterLinkTransfer("x", "u", "user", "user", 1)];

        Assert.All(owned, command => Assert.Equal(RejectionKind.NotOwner, KindOf(_east.Apply(command, "d"))));
        Assert.Equal(RejectionKind.Policy, KindOf(_east.Apply(new ClusterLinkTransfer("x", "u", "guarded", "user", 1), "d")));
        Assert.Equal(RejectionKind.NeedsSupermajority, KindOf(_east.Apply(new ClusterLinkTransfer("x", "u", "mint", "user", 1))));
        Assert.Equal(RejectionKind.Invalid, KindOf(_east.Decide(new ClusterLinkTransfer("x", "u", link.Account, "user", 1))));
        Assert.Equal(RejectionKind.Invalid, KindOf(_east.Decide(new LedgerTransfer("u", link.Account, "user", 1, null, null))));
    }

    [Fact]
    public void PendingPackets_AreBounded_AndCountAgainstTheQuota()
    {
        _east.Apply(new QueueEnqueue("out", [LinkEnd.Message(new string('x', (int)ClusterLink.MaxMessageBytes))]));
        Enqueue(ClusterLink.MaxPendingMessages + 5);
        var before = _east.State.ClusterLinks.Size;
        _east.Apply(new ClusterLinkPoll("x"));
        var results = Enumerable.Range(0, (ClusterLink.MaxPendingTransfers / 4) + 1).Select(i => Send($"t{i}", 1)).ToList();

        Assert.Equal("link:x (TooLarge)", Source.Browse(MessageState.Dead).Single().Consumer);
        Assert.Equal(6, Source.Ready);
        Assert.Equal(new Rejected(ClusterLinkError.TooManyTransfers), Assert.Single(results, result => result is not Escrowed));
        Assert.InRange(_east.State.ClusterLinks.Size - before, ClusterLink.MaxPendingMessages * StateSize.Item, 1 << 20);
        Exchange();
        Exchange();
        Assert.Equal((ClusterLink.MaxPendingMessages + 5, 0), (Target.Ready, _east.Link("x").Pending.Count));
    }

    [Fact]
    public void Arrivals_WaitAtTheLinksPartOfTheQuota_AndAreNotMetered()
    {
        Assert.IsType<LedgerResult.MeterWritten>(_west.Decide(new LedgerMeterPut("in", "user", "mint", 1, MeteredAreas.Queues)));
        Enqueue(3, new string('x', 50_000));
        _east.RelayTo(_west, "x");
        Assert.Equal((2, PacketFault.QuotaExceeded), (Target.Ready, _west.Link("x").Blocked));

        var taken = Assert.IsType<QueueResult.Delivered>(_west.Apply(new QueueDequeue("in", "c", 1, null, 0)));
        _west.Apply(new QueueAck("in", [taken.Messages[0].Receipt]));
        _east.RelayTo(_west, "x");
        Assert.Equal((3, null, 1000), (_west.Link("x").Received, _west.Link("x").Blocked, _west.Balance("user")));
    }

    [Fact]
    public void ManyChangesOfMembers_AreFollowedInSteps_AndReplacedKeysProveNothing()
    {
        var founders = _east.Validators;
        Enumerable.Range(0, ClusterLinkProof.MaxHeaders + 4).ToList().ForEach(i => _east.ReplaceKey($"{"abcd"[i % 4]}"));
        Enqueue(1);
        Assert.Equal(new Rejected(ClusterLinkError.Untrusted), _west.Apply(new ClusterLinkSubmit("x", _east.Prove("x", afterHeight: long.MaxValue))));
        Assert.Equal(0, Assert.IsType<Accepted>(_east.RelayTo(_west, "x")).Delivered);
        Assert.Equal(1, Assert.IsType<Accepted>(_east.RelayTo(_west, "x")).Delivered);

        var statement = (Statement)_east.Apply(new ClusterLinkPoll("x"));
        var forged = _east.Forge(statement, header => _east.Sign(header with { Validators = founders.Hash }, founders)).Result;
        var proof = new ClusterLinkProof([(forged.Header, founders)], new(forged.Leaf, forged.Path, statement));
        Assert.Equal(new Rejected(ClusterLinkError.Untrusted), _west.Apply(new ClusterLinkSubmit("x", proof.Encode())));
    }

    [Fact]
    public void Trust_IsRefreshedOnlyByNewStatements_AndNeedsAMotionOnceExpired()
    {
        Pass(TrustMs - 1000);
        var old = new ClusterLinkSubmit("x", _east.Prove("x", afterHeight: 0));
        Assert.IsType<Accepted>(_west.Apply(old));
        Pass(TrustMs - 1000);
        Assert.IsType<Accepted>(_west.Apply(old));
        Pass(2000);

        Assert.Equal(new Rejected(ClusterLinkError.Expired), _east.RelayTo(_west, "x"));
        Assert.Equal(RejectionKind.NeedsSupermajority, KindOf(_west.Apply(new ClusterLinkResume("x"))));
        _west.Decide(new ClusterLinkResume("x"));
        Assert.IsType<Accepted>(_east.RelayTo(_west, "x"));
    }

    [Fact]
    public void Conflict_FreezesTheLink_UntilAMotionDismissesIt()
    {
        Assert.Equal(RejectionKind.Invalid, KindOf(_east.Decide(new ClusterLinkResume("x"))));
        _west.Apply(new ClusterLinkPoll("x"));
        var (first, second) = (_west.LastReceipt(), _west.Forge(new CommandResult.Done()));
        var evidence = new ClusterLinkSubmit("x", ClusterLinkProof.OfConflict(_west.Genesis, first, second, afterHeight: 0));

        Assert.IsType<Accepted>(_east.Apply(new ClusterLinkSubmit("x", ClusterLinkProof.OfConflict(_west.Genesis, first, first, afterHeight: 0))));
        Assert.Equal(first.Result.Header.Header.Height, Assert.IsType<Froze>(_east.Apply(evidence)).Conflict.Height);
        _east.Restart();
        Enqueue(1);
        Assert.Equal(new Rejected(ClusterLinkError.Frozen), Send("t", 1));
        Assert.Empty(Assert.IsType<Statement>(_east.Apply(new ClusterLinkPoll("x"))).Pending);

        _east.Decide(new ClusterLinkResume("x"));
        Assert.IsType<Rejected>(_east.Apply(evidence));
        Exchange();
        Assert.Equal((1, 1), (Target.Ready, _east.Link("x").Settled));
    }

    [Fact]
    public void ClosedEnd_RefusesArrivals_SettlesItsPackets_AndKeepsItsName()
    {
        Enqueue(1);
        _east.RelayTo(_west, "x");
        _west.Apply(new ClusterLinkTransfer("x", "t", "user", "user", 5), "b");
        _east.Decide(new ClusterLinkClose("x", Force: false));
        Exchange();
        Exchange();

        Assert.Equal((1, 1000, PacketFault.Closed), (Source.Counters.Acked, _west.Balance("user"), _west.Link("x").LastReturn!.Fault));
        Assert.Equal(RejectionKind.Invalid, KindOf(_east.Decide(new ClusterLinkOpen("x", _west.Genesis.ToJson(), Settings))));
    }

    [Fact]
    public void ForcedClose_ReturnsEverythingPending()
    {
        Enqueue(1);
        Send("t", 10);
        _east.Apply(new ClusterLinkPoll("x"));
        _east.Decide(new ClusterLinkClose("x", Force: true));
        Exchange();

        Assert.Equal((1, 1000, 0), (Source.Dead, _east.Balance("user"), Target.Ready));
    }

    public void Dispose()
    {
        _east.Dispose();
        _west.Dispose();
    }

    private static RejectionKind KindOf(CommandResult result) => Assert.IsType<ConsortiumResult.Rejected>(result).Kind;

    private void Enqueue(int count, string text = "text") => _east.Apply(new QueueEnqueue("out", [.. Enumerable.Repeat(LinkEnd.Message(text), count)]));

    private CommandResult Send(string id, long amount, string to = "user") => _east.Apply(new ClusterLinkTransfer("x", id, "user", to, amount), "b");

    private void Pass(long ms)
    {
        _east.Pass(ms);
        _west.Pass(ms);
    }

    private void Exchange()
    {
        Assert.IsType<Accepted>(_east.RelayTo(_west, "x"));
        Assert.IsType<Accepted>(_west.RelayTo(_east, "x"));
    }
}
