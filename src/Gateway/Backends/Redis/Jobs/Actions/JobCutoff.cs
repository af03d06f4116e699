namespace Quorate.Gateway.Redis;

/// <summary>
/// Excludes from a bulk action the jobs that entered their state after the preview. The preview's id carries it, so new failures do not invalidate a
/// preview, and a repeated request does not retry the jobs that have failed again.
/// </summary>
/// <param name="At">The time of the preview in Unix milliseconds.</param>
/// <param name="Score">The highest score in a set of ended jobs. It does not depend on the gateway's clock.</param>
internal sealed record JobCutoff(long At, double Score)
{
    public string Suffix => $"-{At:x}-{BitConverter.DoubleToInt64Bits(Score):x}";

    /// <returns>Null unless the id has a cutoff.</returns>
    public static JobCutoff? Parse(string? preview) => preview?.Split('-') is [_, var first, var second]
        && long.TryParse(first, NumberStyles.AllowHexSpecifier, null, out var at) && long.TryParse(second, NumberStyles.AllowHexSpecifier, null, out var score)
            ? new(at, BitConverter.Int64BitsToDouble(score))
            : null;

    public static async Task<JobCutoff> ReadAsync(JobStore store, JobSet[] sets)
    {
        var ends = await store.ReadEachAsync(sets.Where(IsByEnd), set => [JobWalk.RangeCommand(set with { IsReversed = true }, 0, 1)]);
        var score = ends.SelectMany(each => JobWalk.RangeOf(each.Item, each.Replies[0])).Max(entry => entry.Number);
        return new(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), score ?? 0);
    }

    /// <summary>A score that is an expiry also depends on the job's time to live, so the job's own time is checked as well.</summary>
    public bool Includes(Job job) => (!IsByEnd(job.Entry.Set) || job.Entry.Number <= Score)
        && (job.Entry.Set is { Expires: false } set && IsByEnd(set) || !(ChangedAt(job)?.ToUnixTimeMilliseconds() > At));

    /// <summary>The last recorded change of state. Bull and BullMQ keep the future due time of a job that was promoted early.</summary>
    private static DateTimeOffset? ChangedAt(Job job) => new[]
    {
        job.CreatedAt, job.StartedAt, job.FinishedAt, job.State == JobStates.Ready && job.ReadyAt <= DateTimeOffset.UtcNow ? job.ReadyAt : null,
    }.Max();

    private static bool IsByEnd(JobSet set) => set is { Kind: JobSetKind.SortedSet, State: JobStates.Failed or JobStates.Completed };
}
