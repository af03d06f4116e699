using Quorate.Node.Storage;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>
/// Records when this gateway saw each term's leader with a quorum. The log has no entry for the end of a term. Normally the next leader reports how long
/// it had no leader, but after a restart of the nodes it cannot. These observations then mark the last time at which the old leader is known to have led.
/// </summary>
internal sealed class LeaderObservations(ClusterClient cluster, ITopologySource topology, ClusterOptions options, TimeProvider time) : BackgroundService
{
    private const int MaxSpans = 500;
    private const int SecondsPerSave = 5;

    /// <summary>Shorter interruptions are not gaps. It exceeds the time between two saves.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(10);

    /// <summary>An observed outage belongs to the term that begins within this time of its end.</summary>
    private static readonly TimeSpan MaxOutageError = TimeSpan.FromSeconds(3);

    private volatile Observation[] _spans = Load(FileOf(options));

    /// <summary>The latest period in which the nodes reported no leader.</summary>
    private volatile TimeGap? _outage;

    private bool _hasSeenLeader;

    /// <param name="next">The following term; null for the newest.</param>
    public LeaderTerm WithGaps(LeaderTerm term, LeaderTerm? next) => WithGaps(
        WithOutage(term), next is null ? null : WithOutage(next), _spans, sharesProcess: options.EmbeddedNodes > 0);

    /// <summary>A winner that has just started does not know how long the cluster had no leader. This gateway may.</summary>
    public LeaderTerm WithOutage(LeaderTerm term)
    {
        if (term.LeaderlessMs is not null)
        {
            return term;
        }

        // The first entry of the term reaches the subscribers before the next observation.
        var outage = Array.Find(_spans, span => span.TermBegan == term.From)?.Outage ?? _outage;
        var endsWithTerm = outage?.From < term.From && (term.From - outage.To).Duration() <= MaxOutageError;
        return endsWithTerm ? term with { LeaderlessMs = (long)(term.From - outage!.From).TotalMilliseconds } : term;
    }

    /// <param name="sharesProcess">Whether the nodes run in the gateway's process, and so did not run while the gateway observed nothing.</param>
    public static LeaderTerm WithGaps(LeaderTerm term, LeaderTerm? next, IEnumerable<Observation> all, bool sharesProcess)
    {
        var end = next?.From.AddMilliseconds(-next.LeaderlessMs ?? 0);
        var spans = all.Where(span => span.TermBegan == term.From && !(span.From >= end)).ToList();
        List<TimeGap> gaps = sharesProcess ? [.. spans.Zip(spans.Skip(1), (before, after) => new TimeGap(before.To, after.From))] : [];
        var last = spans.Count > 0 ? spans[^1].To : term.From;
        if (end > last && (next!.LeaderlessMs is null || (sharesProcess && spans.Count > 0 && end - last > Tolerance)))
        {
            gaps.Add(new TimeGap(last, end.Value));
        }

        gaps.RemoveAll(gap => gap.To <= gap.From);
        return gaps.Count == 0 ? term : term with { Unrecorded = gaps };
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        // The shutdown timeout must not end this wait, or two threads would write the same file.
        await base.StopAsync(CancellationToken.None);
        Save();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var seconds = 0;
        await foreach (var _ in time.EachSecondAsync(stoppingToken))
        {
            if (Observe() && seconds++ % SecondsPerSave == 0)
            {
                Save();
            }
        }
    }

    private static string FileOf(ClusterOptions options) => Path.Combine(options.DataDirectory, "leaders-seen.json");

    private static Observation[] Load(string file)
    {
        try
        {
            return File.Exists(file) ? JsonSerializer.Deserialize<Observation[]>(File.ReadAllBytes(file)) ?? [] : [];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            // Without observations, a term that ended in a restart is shown as unrecorded from its start.
            return [];
        }
    }

    private bool Observe()
    {
        var (seen, term) = (topology.Current, cluster.Peek(state => state.Terms.All().LastOrDefault()));
        _hasSeenLeader |= seen.HasQuorum;
        if (_hasSeenLeader && seen is { LeaderlessSince: { } since, IsCutOff: false, Engine: null, Consortium: null })
        {
            _outage = new TimeGap(since, seen.At);
        }

        if (seen is not { HasQuorum: true, Engine: null, Consortium: null } || term?.Term.Value != seen.Term)
        {
            return false;
        }

        var (began, spans) = (Times.Of(term.From), _spans);
        _spans = spans is [.., var last] && last.TermBegan == began && (seen.At - last.To).Duration() <= Tolerance
            ? [.. spans.SkipLast(1), last with { To = seen.At }]
            : [.. spans.TakeLast(MaxSpans - 1), new Observation(began, seen.At, seen.At) { Outage = _outage }];
        return true;
    }

    private void Save()
    {
        try
        {
            if (_spans is [_, ..] spans)
            {
                DurableFile.Replace(FileOf(options), JsonSerializer.SerializeToUtf8Bytes(spans));
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // After a restart, the unsaved time is shown as unrecorded.
        }
    }

    /// <param name="TermBegan">Identifies the term. Term numbers repeat after a restore.</param>
    internal sealed record Observation(DateTimeOffset TermBegan, DateTimeOffset From, DateTimeOffset To)
    {
        /// <summary>The latest period without a leader before this observation; null if there was none.</summary>
        public TimeGap? Outage { get; init; }
    }
}
