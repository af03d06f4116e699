namespace Quorate.Node.Hosting;

/// <summary>
/// The replay of a long log after a start. Subscribers that need the state wait for its end: they would otherwise load the snapshot and repeat the replay.
/// </summary>
internal sealed class StartupReplay(LogIndex lastIndex, Term lastTerm)
{
    private const long MinBytes = 8 << 20;

    public List<ILogSubscriber> Waiting { get; } = [];

    /// <param name="recovered">The entries after the snapshot.</param>
    /// <returns>Null if the replay is short.</returns>
    public static StartupReplay? Of(IReadOnlyList<Entry> recovered) =>
        recovered.Sum(entry => (long)entry.Size) < MinBytes ? null : new(recovered[^1].Index, recovered[^1].Term);

    /// <summary>
    /// Returns the memory of the pages that the replay replaced, which can be as much as the state. The pause is shorter than the replay, and occurs once.
    /// </summary>
    public static void ReleaseMemory()
    {
        // The heap of an application that embeds a node can be far larger than the state.
        if (ServerProgram.OwnsProcess)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        }
    }

    /// <summary>An entry of a later term also ends the replay: the remaining recovered entries were not committed.</summary>
    public bool IsOver(ClusterState state) => state.AppliedIndex >= lastIndex || state.AppliedTerm > lastTerm;
}
