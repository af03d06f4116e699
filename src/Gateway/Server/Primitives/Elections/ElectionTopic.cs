using Quorate.Core.StateMachine.Elections;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Records;

namespace Quorate.Server.Primitives.Elections;

/// <summary>Elections with their leaders and who waits.</summary>
internal sealed class ElectionTopic(ClusterClient cluster) : KeyedTopic<ElectionState, ElectionView>(Topics.Elections, cluster)
{
    protected override string? KeyOf(StateEvent change) => (change as StateEvent.ElectionChanged)?.Name;

    protected override IEnumerable<ElectionState> All(ClusterState state, string prefix) => state.Elections.Range(prefix);

    protected override ElectionState? Find(ClusterState state, string key) => state.Elections.Get(key);

    protected override ElectionView ViewOf(ElectionState item, ClusterState state) => ElectionViews.Listed(item, state.Calendar);

    private protected override ElectionView BoundedViewOf(ElectionState item, ClusterState state, ListLimits limits) =>
        ElectionViews.Of(item, ElectionViews.ListedTerms, state.Calendar, limits.Waiters);

    protected override object Payload(IReadOnlyList<ElectionView> items, IReadOnlyList<string> gone, long? total, ClusterState state) =>
        new ElectionsPayload(items, gone, total ?? state.Elections.Count)
        {
            SystemNames = [.. state.Elections.Range(AccessGrant.SystemPrefix).Select(election => election.Name)],
        };

    /// <summary>What operators are told.</summary>
    public static Notice? Tell(StateEvent item) =>
        item is not StateEvent.ElectionTermEnded { Term: var ended } election
        || election.Name.EndsWith(IRecordWriter.Election, StringComparison.Ordinal) ? null : new(
        "system.election.decided",
        ended.Cause == TermEnd.Resigned ? Notice.Info : Notice.Warning,
        election.Name,
        CodedMessage.Of(
            election.Next is null ? "election.vacated" : "election.succeeded",
            ("leader", ended.Leader), ("election", election.Name), ("cause", Cause(ended.Cause)), ("next", election.Next), ("reason", ended.Reason)),
        election.Next is null ? ended.Leader : $"{ended.Leader}, {election.Next}");

    private static string Cause(TermEnd cause) => cause switch
    {
        TermEnd.Resigned => "resigned",
        TermEnd.Expired => "expired",
        TermEnd.SessionEnded => "session_ended",
        _ => "unknown",
    };
}
