using Quorate.Core.StateMachine.Nodes;

namespace Quorate.Core.StateMachine.Consortium;

/// <summary>One member's <see cref="StateReport"/>.</summary>
public sealed record MemberDigest(string Member, long Length, ReadOnlyMemory<byte> Hash, ReadOnlyMemory<byte> Tables)
{
    public bool Matches(MemberDigest other) => Length == other.Length && Hash.Span.SequenceEqual(other.Hash.Span);
}

/// <summary>A <see cref="StateMark"/> with the members' reports.</summary>
/// <param name="Mark">Its log index.</param>
/// <param name="Member">The member that wrote the mark.</param>
/// <param name="Agreed">A report that over two thirds of the weight match; null while there is none.</param>
public sealed record Checkpoint(long Mark, string Member, LeaseTime At, IReadOnlyList<MemberDigest> Reports, MemberDigest? Agreed);

/// <summary>A member reported a state that differs from the agreed one. The states diverged between the two marks.</summary>
/// <param name="LastMatch">The last mark for which it reported the agreed state; 0 if there is none.</param>
/// <param name="Tables">The tables that differ; empty if the reports do not show them.</param>
public sealed record Divergence(string Member, long Mark, long LastMatch, IReadOnlyList<string> Tables);

/// <summary>The latest marks of each member, and the latest agreed mark. One member's marks cannot evict another's.</summary>
internal sealed class CheckpointLog(ClusterState state, ConsortiumTable table)
{
    private const int KeptPerMember = 2;

    /// <summary>For this long, a member's further requests return its last mark if that has no agreement.</summary>
    private const long PatienceMs = 10_000;

    /// <summary>Every mark makes every member hash its state, so the time between a member's marks grows with the state.</summary>
    private const long PauseMsPerMiB = 64;

    public IReadOnlyList<Checkpoint> All { get; private set; } = [];

    public CommandResult Apply(StateMark mark, string member, in ApplyContext context)
    {
        var own = All.Where(each => each.Member == member).ToList();
        if (own is [.., var last] && context.Lease < last.At.AddMs(Math.Max(last.Agreed is null ? PatienceMs : 0, (state.Bytes >> 20) * PauseMsPerMiB)))
        {
            return new CommandResult.StateMarked(last.Mark);
        }

        var evicted = own.SkipLast(KeptPerMember - 1).ToList();
        Evict(evicted.Contains);
        All = [.. All, new Checkpoint(context.Index, member, context.Lease, [], null)];
        return state.Carry(mark, context);
    }

    public CommandResult Apply(StateReport report, string member, in ApplyContext context)
    {
        if (All.FirstOrDefault(each => each.Mark == report.Mark) is not { } checkpoint)
        {
            return ConsortiumResult.Reject(RejectionKind.Invalid, "mark");
        }

        var own = checkpoint.Reports.FirstOrDefault(each => each.Member == member);
        if (own is null)
        {
            own = new MemberDigest(member, report.Length, report.Hash, report.Tables);
            checkpoint = Add(checkpoint, own);
            context.Events.Add(new CheckpointChanged(report.Mark));
        }

        return checkpoint.Agreed?.Matches(own) == true
            ? new ConsortiumResult.StateAgreed(report.Mark, own.Length, own.Hash)
            : new ConsortiumResult.Reported(report.Mark);
    }

    public void Remove(string member)
    {
        Evict(each => each.Member == member);
        All = [.. All.Select(each => each with { Reports = [.. each.Reports.Where(report => report.Member != member)] })];
    }

    public void Write(ByteWriter writer) => writer.List(All, (to, each) => to
        .VarInt(each.Mark).String(each.Member).Lease(each.At).List(each.Reports, Write).Optional(each.Agreed, Write));

    public void Read(ref ByteReader reader) => All = reader.List(
        (ref each) => new Checkpoint(each.VarInt(), each.String(), each.Lease(), each.List(ReadDigest), each.Optional(ReadDigest)));

    private static void Write(ByteWriter writer, MemberDigest digest) =>
        writer.String(digest.Member).VarInt(digest.Length).Bytes(digest.Hash.Span).Bytes(digest.Tables.Span);

    private static MemberDigest ReadDigest(ref ByteReader reader) => new(reader.String(), reader.VarInt(), reader.Bytes().ToArray(), reader.Bytes().ToArray());

    private void Evict(Func<Checkpoint, bool> isOld)
    {
        var agreed = All.LastOrDefault(each => each.Agreed is not null);
        All = [.. All.Where(each => ReferenceEquals(each, agreed) || !isOld(each))];
    }

    private Checkpoint Add(Checkpoint checkpoint, MemberDigest report)
    {
        MemberDigest[] reports = [.. checkpoint.Reports, report];
        var matching = reports.Where(report.Matches).ToList();

        // A faulty member can report the right hash with wrong table digests.
        var agreed = checkpoint.Agreed ?? (table.Roster.ExceedsTwoThirds(matching.Select(each => each.Member))
            ? matching.GroupBy(each => Convert.ToHexString(each.Tables.Span)).MaxBy(same => table.Roster.WeightOf(same.Select(each => each.Member)))!.First()
            : null);
        var updated = checkpoint with { Reports = reports, Agreed = agreed };
        All = [.. All.Select(each => each.Mark == updated.Mark ? updated : each)];
        if (agreed is not null)
        {
            Array.ForEach(reports, each => Compare(each, agreed, updated.Mark));
        }

        return updated;
    }

    private void Compare(MemberDigest report, MemberDigest agreed, long mark)
    {
        if (table.StateOf(report.Member) is not { } member || mark <= Math.Max(member.LastMatch, member.Diverged.Mark))
        {
            return;
        }

        if (report.Matches(agreed))
        {
            (member.LastMatch, member.Diverged) = (mark, (0, []));
            return;
        }

        var count = report.Tables.Length == agreed.Tables.Length ? Math.Min(report.Tables.Length / FrozenState.DigestBytes, state.Tables.Length) : 0;
        member.Diverged = (mark, [.. Enumerable.Range(0, count).Where(i => !DigestOf(report, i).SequenceEqual(DigestOf(agreed, i))).Select(i => (byte)i)]);

        static ReadOnlySpan<byte> DigestOf(MemberDigest digest, int position) =>
            digest.Tables.Span.Slice(position * FrozenState.DigestBytes, FrozenState.DigestBytes);
    }
}
