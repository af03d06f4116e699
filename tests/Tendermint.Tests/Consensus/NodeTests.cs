namespace Quorate.Tendermint.Tests;

/// <summary>One node, the last of four, with messages that the test writes for the others.</summary>
public sealed class NodeTests
{
    private readonly Harness _cluster = new();
    private readonly Block _block;
    private readonly Block _other;
    private TendermintNode _node;

    public NodeTests() => (_node, _block, _other) = (_cluster.Nodes[3], _cluster.BlockOf(1), _cluster.BlockOf(2));

    [Fact]
    public void Vote_IsSentOnlyAfterTheSaveThatContainsIt()
    {
        var ready = Step(_cluster.ProposalOf(_block));

        Assert.Equal(_block.Hash, OwnVote(ready).Block);
        Assert.Contains(OwnVote(ready), ready.Save!.Signed);
        Assert.DoesNotContain(ready.SendAtOnce, each => each.Message is Vote);
    }

    [Fact]
    public void Restart_RepeatsItsVote_AndSignsNoOther()
    {
        Restart(Step(_cluster.ProposalOf(_block)));
        var ready = Step(_cluster.ProposalOf(_other));

        Assert.Null(ready.Save);
        Assert.Equal([_block.Hash], Harness.MessagesOf(ready).OfType<Vote>().Select(vote => vote.Block).Distinct());
    }

    [Fact]
    public void Restart_KeepsTheLock_AndProposesTheLockedBlockWithItsPrevotes()
    {
        Restart(Step([_cluster.ProposalOf(_block), .. Votes(VoteKind.Prevote, _block, 0, 0, 1)]));
        _node.TakeReady();

        Assert.True(OwnVote(Step([_cluster.ProposalOf(_other, round: 1), .. Votes(VoteKind.Prevote, _other, 1, 0), .. Votes(VoteKind.Prevote, null, 1, 1)]))
            .Block.IsZero);
        var proposal = Assert.Single(Harness.MessagesOf(Step(Votes(VoteKind.Prevote, null, 3, 0, 1))).OfType<Proposal>());
        Assert.Equal((_block.Hash, 0, 3), (proposal.Block.Hash, proposal.Vote.ValidRound, proposal.Justification!.Signatures.Count));
    }

    [Fact]
    public void Restart_BelowTheSavedHeight_FollowsWithoutSigning()
    {
        _node = _cluster.Create(3, new SigningState(height: 2, round: 0));

        Assert.Null(Step([_cluster.ProposalOf(_block), .. Votes(VoteKind.Prevote, _block, 0, 0, 1, 2)]).Save);
        Assert.Equal(_block.Hash, Step(Votes(VoteKind.Precommit, _block, 0, 0, 1, 2)).Decided!.Block.Hash);
    }

    [Theory]
    [InlineData(0, 500)]
    [InlineData(5, 1000)]
    [InlineData(50, 5500)]
    public void ProposalTimeout_GrowsLinearly(int round, int timeoutMs)
    {
        Step(Votes(VoteKind.Prevote, null, round, 0, 1));
        _node.Tick(timeoutMs - 1);
        Assert.Null(_node.TakeReady().Save);
        Assert.Equal(timeoutMs, _node.WakeAtMs);

        _node.Tick(timeoutMs);
        Assert.Equal(round, _node.TakeReady().Save!.Round);
    }

    [Fact]
    public void Proposal_WithAnInvalidBlock_GetsNil()
    {
        var outsider = SignedRecord.Sign(Harness.Cluster, 1, new byte[1], new FakeSigner(9));
        var ofOtherCluster = SignedRecord.Sign(Hash.Of([]), 1, new byte[1], _cluster.Signers[0]);
        Block[] blocks =
        [
            Block.Create(_cluster.Genesis, [outsider]), Block.Create(_cluster.Genesis, [ofOtherCluster]),
            Block.Create(_cluster.Genesis with { Results = _block.Hash }, []), Block.Create(_cluster.Genesis with { Height = 2 }, []),
        ];

        Assert.All(blocks, block =>
        {
            (_node = _cluster.Create(3)).TakeReady();
            Assert.True(OwnVote(Step(_cluster.ProposalOf(block))).Block.IsZero);
        });
    }

    [Fact]
    public void Commit_OfOtherResults_ReportsDivergence_AndDecidesNothing()
    {
        var block = Block.Create(_cluster.Genesis with { Results = _block.Hash }, []);

        Assert.Null(Step(new CertifiedBlock(block, _cluster.CertificateOf(VoteKind.Precommit, block, 0, 1, 2))).Decided);
        Assert.Equal(nameof(Header.Results), _node.Divergence!.Field);
        Assert.Null(Step(_cluster.ProposalOf(_block)).Save);
    }

    [Theory]
    [InlineData(VoteKind.Proposal)]
    [InlineData(VoteKind.Prevote)]
    [InlineData(VoteKind.Precommit)]
    public void DoubleSigning_YieldsEvidenceOnce_ThatPeersAccept(VoteKind kind)
    {
        IMessage[] messages = [.. new[] { _block, _other, _cluster.BlockOf(3) }
            .Select(block => kind == VoteKind.Proposal ? _cluster.ProposalOf(block) : (IMessage)_cluster.VoteOf(0, kind, block))];
        var evidence = Assert.Single(Step(messages).Evidence);

        Assert.Equal((_cluster.Signers[0].Key, kind), (evidence.Signer, evidence.Second.Kind));
        _node = _cluster.Nodes[2];
        Assert.Single(Step(evidence, evidence).Evidence);
    }

    [Fact]
    public void ExpiredEvidence_DoesNotMaskNewEvidence()
    {
        var old = new Evidence(_cluster.VoteOf(0, VoteKind.Prevote, _block), _cluster.VoteOf(0, VoteKind.Prevote, _other));
        var fresh = new Evidence(AtNextHeight(old.First), AtNextHeight(old.Second));
        Assert.Single(Step(old).Evidence);
        _node.ExpireEvidence(oldestHeight: 2);

        Assert.Equal(2, Assert.Single(Step(old, fresh).Evidence).First.Height);

        Vote AtNextHeight(Vote vote) => (vote with { Height = 2 }).Sign(_node.Chain.Cluster, _cluster.Signers[0]);
    }

    [Fact]
    public void DoubleSigning_AfterTheDecision_IsStillDetected()
    {
        Step([_cluster.ProposalOf(_block), .. Votes(VoteKind.Precommit, _block, 0, 0, 1, 2)]);
        _node.Executed(1, default, _cluster.Members);

        Assert.Single(Step(_cluster.VoteOf(1, VoteKind.Precommit, null)).Evidence);
    }

    [Fact]
    public void Peer_ThatSendsAnInvalidSignature_CostsOneCheckASecond()
    {
        var forged = _cluster.VoteOf(1, VoteKind.Prevote, _block) with { Block = _other.Hash };
        Step([.. Enumerable.Repeat(forged, 100)]);
        _node.Tick(1000);
        Step([.. Enumerable.Repeat(forged, 100)]);

        Assert.Equal(2, _cluster.Verifiers[3].Checks);
        Assert.False(_node.Statuses()[1].HasPrevoted);
    }

    [Fact]
    public void Certificate_OfKnownVotes_ChecksOnlyTheNewSignature()
    {
        Step(Votes(VoteKind.Precommit, _block, 0, 0, 1, 0, 1));

        Assert.NotNull(Step(new CertifiedBlock(_block, _cluster.CertificateOf(VoteKind.Precommit, _block, 0, 1, 2))).Decided);
        Assert.Equal(3, _cluster.Verifiers[3].Checks);
    }

    [Fact]
    public void OwnRecord_ThatAProposerSkipped_IsSignedAgain()
    {
        _node.Submit("first"u8.ToArray());
        _node.Submit("second"u8.ToArray());
        var block = Block.Create(_cluster.Genesis, [Harness.MessagesOf(_node.TakeReady()).OfType<SignedRecord>().Last()]);
        Step(new CertifiedBlock(block, _cluster.CertificateOf(VoteKind.Precommit, block, 0, 1, 2)));
        _node.Executed(1, default, _cluster.Members);

        var again = Assert.Single(Harness.MessagesOf(Step(block.Records[0])).OfType<SignedRecord>());
        Assert.Equal("first"u8.ToArray(), again.Payload.ToArray());
        Assert.True(again.Sequence > block.Records[0].Sequence);
        Assert.Equal(1, _node.PendingRecords);
    }

    [Fact]
    public void Flood_FromOneMember_IsBounded_AndDelaysNoOtherMember()
    {
        _node = _cluster.Nodes[0];
        IMessage[] records =
        [
            .. Enumerable.Range(1, 100).Select(sequence => _cluster.RecordOf(1, sequence)),
            .. Enumerable.Range(1, 5).Select(sequence => _cluster.RecordOf(2, sequence, bytes: 600_000)), _cluster.RecordOf(3, 1),
        ];
        Array.ForEach(records, record => _node.Step(_cluster.Signers[1].Key, record));

        var signers = Assert.Single(Harness.MessagesOf(_node.TakeReady()).OfType<Proposal>())
            .Block.Records.Select(record => _cluster.Members.IndexOf(record.Signer));
        Assert.Equal([1, 2, 3, 1, 2, 1, 2, .. Enumerable.Repeat(1, RecordPool.MaxRecordsPerMember - 3)], signers);
    }

    [Fact]
    public void VotesForFutureRounds_AreBounded_AndOneMemberMovesNoRound()
    {
        var book = new VoteBook(1, _cluster.Members, SafetyRules.Right);
        for (var round = 0; round < 1000; round++)
        {
            book.Add(_cluster.VoteOf(0, VoteKind.Prevote, null, round), 0, nowMs: 0);
        }

        Assert.Equal((2, null), (book.Rounds.Count, book.RoundToSkipTo()));
        book.Add(_cluster.VoteOf(1, VoteKind.Precommit, null, 70), 1, nowMs: 0);
        Assert.Equal(70, book.RoundToSkipTo());
    }

    [Fact]
    public void MessagesForFutureHeights_AreBounded_AndTheLowestAreKept()
    {
        var (peer, vote) = (new Peer(default), _cluster.VoteOf(0, VoteKind.Prevote, null));
        var large = _cluster.ProposalOf(Block.Create(_cluster.Genesis, [_cluster.RecordOf(0, 1, SignedRecord.MaxPayloadBytes)]));
        for (var i = 0; i < 1000; i++)
        {
            peer.Defer(3, i < 500 ? _cluster.VoteOf(1, VoteKind.Prevote, null) : large);
            peer.Defer(4, large);
            Assert.True(peer.EarlyMessages <= Peer.MaxEarlyMessages && peer.EarlyBytes <= Peer.MaxEarlyBytes);
        }

        peer.Defer(2, vote);
        Assert.Same(vote, peer.TakeDeferred(2));
        Assert.Null(peer.TakeDeferred(2));
    }

    private static Vote OwnVote(Ready ready) => Assert.Single(ready.SendAfterSave.Select(each => each.Message).OfType<Vote>());

    private IMessage[] Votes(VoteKind kind, Block? block, int round, params int[] signers) =>
        [.. signers.Select(signer => _cluster.VoteOf(signer, kind, block, round))];

    private void Restart(Ready last) => _node = _cluster.Create(3, SigningState.Decode(last.Save!.Encode()));

    private Ready Step(params IMessage[] messages)
    {
        Array.ForEach(messages, message => _node.Step(_cluster.Signers[0].Key, message));
        return _node.TakeReady();
    }
}
