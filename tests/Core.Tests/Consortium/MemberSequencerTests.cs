using Quorate.Core.Codec;
using Quorate.Core.Raft;
using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using static Quorate.Core.Tests.Consortium.MemberLog;

namespace Quorate.Core.Tests.Consortium;

public sealed class MemberSequencerTests
{
    private const short SlackMs = 1000;
    private const long WallMs = 1_800_000_000_000;

    private static readonly GenesisState Genesis = new("cluster", 0, [.. Names.Select(name => Member(name))], [], 1 << 20, FormatTable.Newest, SlackMs);
    private static readonly Roster Members = new(Genesis.Members);

    private readonly Sequencer _log = new();
    private readonly List<Entry> _entries = [];

    public MemberSequencerTests() => _log.Found(Genesis, _entries);

    [Fact]
    public void Genesis_FoundsTheState_AndRecordsBecomeSignedEntries()
    {
        var (state, peer) = (new ClusterState(), PeerOf(B, partBytes: 64));
        peer.Propose(1, CommandCodec.Encode(new CommandEnvelope(default, new KvPut("k", null, null, JsonOf(500)))));
        do
        {
            Assert.NotNull(peer.Read(peer.Next(default, WallMs), B, Members, default, _entries));
        }
        while (peer.UnderWay is not null);

        _entries.ForEach(entry => state.Apply(entry, [], out _));

        Assert.Equal(("cluster", 1 << 20, 4), (state.Nodes.Cluster.Value, state.Quota.Bytes, state.Consortium.Roster.Members.Count));
        Assert.Equal(state.Kv.Size, state.Consortium.UsageOf(B));
    }

    [Fact]
    public void WriterIdOfAnotherMember_NeitherSilencesNorAnswersIt()
    {
        var peer = PeerOf(A);
        var own = peer.Next(default, WallMs);

        Assert.Null(peer.Read(own, D, Members, default, _entries));
        Assert.Null(peer.Read((Submission.Decode(own)! with { Number = long.MaxValue }).Encode(), D, Members, default, _entries));

        Assert.NotNull(peer.Read(own, A, Members, default, _entries));
    }

    [Fact]
    public void InventedWriters_AreCapped_AndMoveNeitherTimeNorSettings()
    {
        var (early, lease) = (Record(1), _log.Lease);
        Assert.All([A, B, C], member => Assert.True(_log.Take(Record(2), member, Members, _entries)));
        var (first, count) = (Record(100), _entries.Count);

        for (var id = 100; id < 200; id++)
        {
            var card = new WriterCard(id, "liar", Format: 99, QuotaBytes: 1);
            var lie = Record(id) with { Writer = card, ElapsedMs = long.MaxValue, WallMs = long.MaxValue, TakesSnapshot = true };
            Assert.True(_log.Take(lie, D, Members, _entries));
        }

        Assert.Equal(Sequencer.MaxWritersPerMember, _log.Writers.Count(writer => writer.Member == D));
        Assert.Equal((lease, WallMs, LogIndex.Zero), (_log.Lease, _log.Time.UnixMs, _log.SnapshotIndex));
        Assert.All(_entries.Skip(count), entry => Assert.Equal(EntryKind.Clock, entry.Kind));
        Assert.False(_log.Take(first, D, Members, _entries));
        Assert.True(_log.Take(early, A, Members, _entries));
    }

    [Fact]
    public void RecordsOfNonMembersAndOfLaterVersions_AreSkipped()
    {
        var (peer, later) = (PeerOf(A), Record(5).Encode());
        later[4]++;
        _entries.Clear();

        peer.Read(later, D, Members, default, _entries);
        peer.Read(Record(5).Encode(), "stranger", Members, default, _entries);

        Assert.Empty(_entries);
    }

    [Fact]
    public void RecordOfARemovedMember_IsNotReplayedAfterItsReadmission()
    {
        var record = Record(1);
        Assert.True(_log.Take(record, D, Members, _entries));

        _log.Take(Record(1), A, new Roster(Genesis.Members.SkipLast(1)), _entries);

        Assert.False(_log.Take(record, D, Members, _entries));
    }

    [Fact]
    public void ArbitraryRecords_NeverThrow_AndARestoredSequencerAgrees()
    {
        var (random, state, restored, copies) = (new Random(1), new ClusterState(), Sequencer.Decode(_log.Encode()), new List<Entry>());
        long Any(long usual) => random.Next(8) > 0 ? usual : random.GetItems<long>([long.MinValue, -1, 0, int.MaxValue, long.MaxValue], 1)[0];
        for (var step = 0; step < 5000; step++)
        {
            var count = random.Next(50) == 0 ? Sequencer.MaxCommandsPerBatch + 1 : random.Next(3);
            var batch = new ByteWriter().List(new int[count], (to, _) => to.Bytes([(byte)random.Next(64)])).ToArray();
            var (signer, id) = (Names[random.Next(4)], random.Next(40));
            var offset = random.Next(2) * (_log.Writers.FirstOrDefault(each => (each.Member, each.Last.Writer.Id) == (signer, id))?.Last.Part.Length ?? 1);
            var record = new Submission(
                new WriterCard(id, "", (int)Any(7), Any(1)), Any(step), new(Any(_log.Index.Value)), new(Any(_log.Lease.Value)), Any(200), Any(WallMs),
                false, (int)Any(offset), random.Next(3) > 0, batch);

            Assert.Equal(_log.Take(record, signer, Members, _entries), restored.Take(record, signer, Members, copies));
            Assert.InRange(copies.Count, 0, Sequencer.MaxCommandsPerBatch);
            _entries.ForEach(entry => state.Apply(entry, [], out _));
            _entries.Clear();
            copies.Clear();
            if (step % 50 == 0)
            {
                Assert.Equal(_log.Encode(), restored.Encode());
                restored = Sequencer.Decode(_log.Encode());
            }
        }
    }

    /// <summary>Three honest peers, a block every 20 to 60 ms, and a fourth member that lies. In its turns as proposer, it can stall for 500 ms.</summary>
    [Theory]
    [InlineData("hurries")]
    [InlineData("stalls")]
    [InlineData("is silent")]
    public void LeaseTime_IsNeverAheadByMoreThanTheSlack_AndKeepsPace(string liar)
    {
        var (random, peers, pending) = (new Random(1), Names.Take(3).Select(name => PeerOf(name)).ToList(), new Dictionary<string, byte[]>());
        var (start, blockAt, height, number, lowestLead) = (_log.Lease.Ms, 0, 0, 0, 0L);
        for (var ms = 0; ms <= 60_000; ms += 5)
        {
            var now = TimeSpan.FromMilliseconds(ms);
            foreach (var peer in peers.Where(peer => peer.UnderWay is null && peer.Idle(now, null) <= TimeSpan.Zero))
            {
                pending[peer.Member!] = peer.Next(now, WallMs + ms);
            }

            if (ms < blockAt)
            {
                continue;
            }

            blockAt = ms + (++height % 4 == 0 && liar == "stalls" ? 500 : random.Next(20, 60));
            foreach (var member in Names.SelectMany(name => Enumerable.Repeat(name, name != D ? 1 : liar == "is silent" ? 0 : 5)))
            {
                var log = peers[0].Log;
                var lie = Record(9) with { Number = number++, Seen = log.Index, SeenLease = log.Lease };
                lie = liar == "hurries" ? lie with { ElapsedMs = 99_999, WallMs = 2 * WallMs } : lie with { WallMs = 0 };
                if ((member == D ? lie.Encode() : pending.Remove(member, out var record) ? record : null) is { } data)
                {
                    peers.ForEach(peer => peer.Read(data, member, Members, now, []));
                }

                // Between any two moments, lease time gains at most the slack on real time.
                var lead = log.Lease.Ms - start - ms;
                lowestLead = Math.Min(lowestLead, lead);
                Assert.InRange(lead - lowestLead, 0, SlackMs);
                Assert.InRange(log.Time.UnixMs, ms < 2000 ? 0 : WallMs + ms - (2 * SlackMs), WallMs + ms + SlackMs);
            }
        }

        Assert.InRange((peers[0].Log.Lease.Ms - start) / 60_000.0, 0.9, 1);
    }

    [Fact]
    public void MembersThatLag_DoNotHelpALiarToPutWallTimeAhead()
    {
        const long LagMs = 10 * SlackMs;
        var lagging = Record(1) with { ElapsedMs = SlackMs, WallMs = WallMs + LagMs };
        for (long ms = SlackMs; ms <= LagMs; ms += SlackMs)
        {
            var current = Record(2) with { Number = ms, ElapsedMs = SlackMs, WallMs = WallMs + ms };
            Assert.All([A, B], member => Assert.True(_log.Take(current, member, Members, _entries)));
        }

        Assert.All([B, C], member => Assert.True(_log.Take(lagging, member, Members, _entries)));
        Assert.True(_log.Take(Record(3) with { WallMs = 2 * WallMs }, D, Members, _entries));

        Assert.InRange(_log.Time.UnixMs, WallMs + LagMs, WallMs + LagMs + SlackMs);
    }

    [Fact]
    public void Peer_TicksFourTimesASecond_AndWhenALeaseEnds()
    {
        var peer = PeerOf(A);
        peer.Read(peer.Next(default, WallMs), A, Members, default, []);

        Assert.Equal(250, peer.Idle(default, null).TotalMilliseconds);
        Assert.InRange(peer.Idle(default, peer.Log.Lease.AddMs(100 - SlackMs)).TotalMilliseconds, 100, 105);
    }

    private static LogPeer PeerOf(string member, int partBytes = 1 << 16)
    {
        var peer = new LogPeer(new WriterCard(1, member, FormatTable.Newest, 1 << 20), partBytes) { Member = member };
        peer.Found(Genesis, default, []);
        return peer;
    }

    private Submission Record(long writer) =>
        new(new WriterCard(writer, "", FormatTable.Newest, 1 << 20), 0, _log.Index, _log.Lease, 0, WallMs, false, 0, true, default);
}
