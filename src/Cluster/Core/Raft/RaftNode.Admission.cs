namespace Quorate.Core.Raft;

/// <summary>
/// What is not believed. Raft trusts its members: a term, once named, is adopted by everybody, and a false acknowledgement commits what is
/// nowhere. So a message that no member following the protocol can have sent is refused before it changes anything.
/// </summary>
public sealed partial class RaftNode
{
    /// <summary>Why no honest member can have sent this, as the end of a sentence; null: it is to be handled.</summary>
    /// <remarks>Never true of late, repeated or reordered messages, nor of a member that was away for long.</remarks>
    public string? Objection(Message message)
    {
        var furthest = FurthestIndexOf(message);
        if (message.Group != _config.Group)
        {
            return $"a message for the unknown group {message.Group}";
        }

        if (message.Term > Reach.HighestTerm(_wallMs))
        {
            return $"the implausibly high term {message.Term}, while this node is in term {Term}";
        }

        if (furthest > Reach.HighestIndex(_wallMs))
        {
            return $"the implausibly high index {furthest}, while this node's log ends at {LastIndex}";
        }

        return message switch
        {
            VoteRequest vote when vote.LastTerm >= vote.Term => $"a candidacy for term {vote.Term} with an entry of term {vote.LastTerm}",
            AppendRequest or HeartbeatRequest or SnapshotChunk when LeadsIn(message.Term) => $"to lead term {Term}, which this node leads",
            AppendRequest append when append.Term >= Term => ObjectionTo(append),
            SnapshotChunk chunk when chunk.Meta.Term > chunk.Term => $"a snapshot of term {chunk.Meta.Term} in term {chunk.Term}",
            AppendResponse or SnapshotResponse when LeadsIn(message.Term) && furthest > LastIndex => $"to have entry {furthest}, while the leader's log ends at {LastIndex}",
            HeartbeatResponse response when LeadsIn(message.Term) && response.ReadRound > _readRound =>
                $"a response to heartbeat {response.ReadRound}, which was not sent",
            _ => null,
        };
    }

    private static LogIndex FurthestIndexOf(Message message) => message switch
    {
        VoteRequest vote => vote.LastIndex,
        AppendRequest append => LogIndex.Max(append.PreviousIndex, append.Commit),
        AppendResponse append => LogIndex.Max(append.Index, append.HintIndex),
        HeartbeatRequest heartbeat => heartbeat.Commit,
        SnapshotChunk chunk => chunk.Meta.Index,
        SnapshotResponse snapshot => snapshot.SnapshotIndex,
        _ => LogIndex.Zero,
    };

    private bool LeadsIn(Term term) => Role == RaftRole.Leader && term == Term;

    // A leader of this term or a later one has everything that was committed, and its log is a log.
    private string? ObjectionTo(AppendRequest append)
    {
        var (index, term) = (append.PreviousIndex, append.PreviousTerm);
        if (ContradictsCommitted(index, term))
        {
            return $"an entry {index} that differs from the committed one";
        }

        foreach (var entry in append.Entries)
        {
            if (entry.Index != index.Next || entry.Term < term || entry.Term > append.Term || !RaftDataCodec.IsReadable(entry))
            {
                return $"an invalid entry {entry.Index} of term {entry.Term} after entry {index} of term {term}";
            }

            (index, term) = (entry.Index, entry.Term);
            if (ContradictsCommitted(index, term))
            {
                return $"an entry {index} that differs from the committed one";
            }
        }

        return null;
    }

    private bool ContradictsCommitted(LogIndex index, Term term) =>
        index <= CommitIndex && _log.TermAt(index) is { } committed && committed != term;
}
