using System.Diagnostics;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Terms;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>The history of leaders. Its versions are the log indexes with which the terms began.</summary>
public sealed class LeadersTopic(ClusterClient cluster) : ITopic, IReplicatedTopic
{
    private const int Shown = 100;

    internal LeaderObservations? Observations { get; init; }

    public string Name => Topics.Leaders;

    public long Version => cluster.Peek(Newest);

    public TopicRead Snapshot() => cluster.Peek(state => new TopicRead(Newest(state), Payload(state, _ => true), IsDelta: false));

    public TopicRead? Since(long version) => cluster.Peek(state =>
    {
        var newest = Newest(state);
        return newest == version
            ? null
            : new TopicRead(newest, Payload(state, (record) => record.Index >= version), IsDelta: true);
    });

    /// <param name="next">The term that came after it; null for the newest.</param>
    public static LeaderTerm Of(TermRecord record, TermRecord? next) => new(
        record.Leader.Value,
        record.Term.Value,
        Times.Of(record.From),
        Times.Of(next?.From),
        record.Cause switch
        {
            ElectionCause.Bootstrap => ElectionCauses.Bootstrap,
            ElectionCause.Timeout => ElectionCauses.Timeout,
            ElectionCause.ConnectionLost => ElectionCauses.ConnectionLost,
            ElectionCause.Transfer => ElectionCauses.Transfer,
            ElectionCause.Operator => ElectionCauses.Operator,
            _ => throw new UnreachableException(record.Cause.ToString()),
        },
        [.. record.Votes.Select(vote => vote.Value)],
        record.LeaderlessMs < 0 ? null : record.LeaderlessMs,
        record.Index);

    private static long Newest(ClusterState state) => state.Terms.All().LastOrDefault()?.Index ?? 0;

    // The term with which the subscriber's history ended is sent again: its end is news.
    private LeadersPayload Payload(ClusterState state, Func<TermRecord, bool> wanted)
    {
        var terms = state.Terms.All().ToArray();
        var items = new List<LeaderTerm>();
        for (var i = terms.Length - 1; i >= 0 && items.Count < Shown; i--)
        {
            if (wanted(terms[i]))
            {
                var next = i + 1 < terms.Length ? terms[i + 1] : null;
                var term = Of(terms[i], next);
                items.Add(Observations?.WithGaps(term, next is null ? null : Of(next, null)) ?? term);
            }
        }

        return new LeadersPayload(items);
    }
}
