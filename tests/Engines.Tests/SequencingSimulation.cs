using Quorate.Core.Raft;
using Quorate.Core.Sequencing;
using Quorate.Simulation.Time;

namespace Quorate.Engines.Tests;

/// <summary>
/// Writers on a log in memory, in virtual time and by seed: records are lost, come twice or minutes late, writers lag, stand still until they are forgotten,
/// go on from snapshots, and one has a clock that is an hour ahead.
/// </summary>
public sealed class SequencingSimulation
{
    private const long Epoch = 1_800_000_000_000;
    private const int StepMs = 10;
    private const int EndMs = 200_000;

    [Fact]
    [Trait("Category", "Slow")]
    public void Seeds_WithFaults_KeepEveryInvariant() => Assert.All(Enumerable.Range(1, 30), seed => Run(seed, faults: 0.02));

    [Fact]
    public void BothTimes_WithoutFaults_KeepUpWithTheTrueOne() => Assert.All(Enumerable.Range(1, 4).Select(seed => Run(seed, faults: 0)), last =>
    {
        Assert.InRange(last.Lease.Ms - Epoch, EndMs * 0.99, EndMs);
        Assert.InRange(last.Time.UnixMs - Epoch, EndMs - 1000, EndMs + Sequencer.SlackMs);
    });

    /// <returns>The last entry.</returns>
    private static Entry Run(int seed, double faults)
    {
        var (random, log, underWay) = (new SeededRandom((ulong)seed), new List<byte[]>(), new PriorityQueue<byte[], long>());
        var (truth, entries, applied) = (new Sequencer(), new List<Entry>(), new HashSet<string>());
        var writers = Enumerable.Range(0, 3).Select(id => new Writer(new LogPeer(new WriterCard(id, "", 1, 0), partBytes: 16)) { WakesAt = id * 500 }).ToList();
        var (load, proposed, leastLead) = (seed % 2 == 0 ? 0.05 : 0.002, 0, long.MaxValue / 2);
        for (var now = 0L; now < EndMs; now += StepMs)
        {
            while (underWay.TryPeek(out _, out var at) && at <= now)
            {
                log.Add(underWay.Dequeue());
                var before = entries.Count;
                truth.Take(Submission.Decode(log[^1])!, entries);
                foreach (var entry in entries.Skip(before))
                {
                    leastLead = Math.Min(leastLead, entry.Lease.Ms - now);
                    Assert.True(entry.Lease.Ms - now - leastLead <= entry.SlackMs, "Lease time ran ahead of what passed since an earlier entry.");
                    Assert.True(entry.Kind != EntryKind.Command || applied.Add(Convert.ToHexString(entry.Data.Span)), "A command was applied twice.");
                }
            }

            foreach (var writer in writers.Where(writer => writer.WakesAt <= now))
            {
                Step(writer, now);
            }
        }

        Assert.InRange(applied.Count, proposed * (faults == 0 ? 0.95 : 0.5), proposed + 1);
        return entries[^1];

        void Step(Writer writer, long now)
        {
            var (peer, clock, read) = (writer.Peer, TimeSpan.FromMilliseconds(now), new List<Entry>());
            if (random.Chance(faults / 100))
            {
                peer.Restore(Sequencer.Decode(truth.Encode()), clock);
                writer.Position = log.Count;
            }

            while (writer.Position < log.Count && !random.Chance(faults * 25))
            {
                var own = peer.Read(log[writer.Position++], clock, read);
                Assert.False(own?.Read > own?.Index.Value, "A read missed what was in the log when it was asked for.");
                writer.SendsAt = own is null ? writer.SendsAt : now;
            }

            Assert.True(read.TrueForAll(entry => entries[(int)entry.Index.Value - 1] is var same && same with { Data = entry.Data } == entry && same.Data.Span.SequenceEqual(entry.Data.Span)), "Two readers differ.");
            if (random.Chance(load))
            {
                peer.Propose(++proposed, (byte[])[.. BitConverter.GetBytes(proposed), .. new byte[random.Below(30)]]);
                peer.ReadIndex(truth.Index.Value);
            }

            if (writer.SendsAt <= now && peer.Idle(clock, null) <= TimeSpan.Zero)
            {
                (var record, writer.SendsAt) = (peer.Next(clock, Epoch + now + (peer.Card.Id == 2 ? 3_600_000 : 0)), now + 300);
                for (var copies = random.Chance(faults * 4) ? random.Below(4) : 1; copies > 0; copies--)
                {
                    underWay.Enqueue(record, now + random.Between(1, random.Chance(faults * 4) ? random.Pick([500, 100_000]) : 30));
                }
            }

            writer.WakesAt = now + (random.Chance(faults / 10) ? random.Chance(0.03) ? 90_000 : random.Between(100, 2000) : 0);
        }
    }

    private sealed record Writer(LogPeer Peer)
    {
        public int Position { get; set; }

        public long WakesAt { get; set; }

        public long SendsAt { get; set; }
    }
}
