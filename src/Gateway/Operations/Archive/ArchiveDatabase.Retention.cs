using Quorate.Gateway.Operations.Archive.Blocks;

namespace Quorate.Gateway.Operations.Archive;

/// <summary>
/// Deletes expired history by a <see cref="RetentionClock"/> for each retention period. The clocks are rows of
/// <c>positions</c>, so they outlast a restart, and gateways share them. Queries omit what awaits its deletion.
/// </summary>
internal abstract partial class ArchiveDatabase
{
    /// <summary>A position expires unless its name begins with "fence".</summary>
    private const string ClockRow = "fence retention";

    /// <summary>The start of the oldest window that a tier retains, in Unix seconds.</summary>
    public static long PointsSince(int step, long nowMs) =>
        BlockRow.StartOf(step, (nowMs / 1000) - Array.Find(PointRow.Tiers, tier => tier.Step == step).Kept);

    /// <summary>The start of the oldest day whose records are retained, in Unix milliseconds.</summary>
    public static long RecordsSince(int days, long nowMs) =>
        ((nowMs / TimeSpan.MillisecondsPerDay) - days) * TimeSpan.MillisecondsPerDay;

    /// <summary>Deletes what is older than its retention period.</summary>
    /// <param name="elapsed">The monotonic time since this process last called it; zero at first.</param>
    public async Task PruneAsync(DateTimeOffset now, TimeSpan elapsed, int days, CancellationToken cancel)
    {
        var wallMs = await ConfirmTimeAsync(now.ToUnixTimeMilliseconds(), cancel);
        var periods = PointRow.Tiers.ToDictionary(tier => PointRow.NameOf(tier.Step), tier => tier.Kept);
        periods["records"] = days * PointRow.Day;
        var times = await AdvanceClocksAsync(periods, wallMs, (long)elapsed.TotalMilliseconds, cancel);
        foreach (var (step, _) in PointRow.Tiers)
        {
            await DeletePointsAsync(step, PointsSince(step, times[PointRow.NameOf(step)]), cancel);
        }

        await DeleteRecordsAsync(RecordsSince(days, times["records"]), cancel);

        // A gateway that returns after this time can repeat only batches that have expired.
        var expired = times.Values.Min() - ((PointRow.Tiers[^1].Kept + periods["records"]) * 1000);
        await ExecuteAsync($"DELETE FROM positions WHERE value < {expired} AND name NOT LIKE 'fence %'", cancel);
    }

    /// <returns>The earlier of a gateway's time and the database server's, in Unix milliseconds.</returns>
    protected virtual Task<long> ConfirmTimeAsync(long nowMs, CancellationToken cancel) => Task.FromResult(nowMs);

    protected abstract Task<Dictionary<string, long>> PositionsAsync(CancellationToken cancel);

    /// <param name="before">The start of a window.</param>
    protected virtual Task DeletePointsAsync(int step, long before, CancellationToken cancel) =>
        ExecuteAsync($"DELETE FROM blocks WHERE step = {step} AND at < {before}", cancel);

    /// <param name="beforeMs">The start of a day.</param>
    protected abstract Task DeleteRecordsAsync(long beforeMs, CancellationToken cancel);

    /// <param name="periods">In seconds, by name.</param>
    /// <returns>The time of each clock in Unix milliseconds.</returns>
    private async Task<Dictionary<string, long>> AdvanceClocksAsync(
        Dictionary<string, long> periods, long wallMs, long elapsedMs, CancellationToken cancel)
    {
        await using var transaction = await BeginTransactionAsync(cancel);
        await BoundTransactionAsync(cancel);

        // The election does not exclude the gateways of other regions.
        await AdvanceAsync(new(ClockRow, 0), cancel);
        var stored = await PositionsAsync(cancel);

        // The clocks of an archive from an earlier release begin at its last batch.
        var batches = stored.Where(each => each.Value < wallMs && !each.Key.Contains(' ', StringComparison.Ordinal));
        var start = batches.Max(each => (long?)each.Value) ?? wallMs;

        // Another gateway can have counted a part of this time already.
        elapsedMs = Math.Clamp(wallMs - stored.GetValueOrDefault($"{ClockRow} wall", start), 0, elapsedMs);
        List<object[]> rows = [[$"{ClockRow} wall", wallMs]];
        Dictionary<string, long> times = [];
        foreach (var (name, kept) in periods)
        {
            var row = $"{ClockRow} {name}";
            var clock = new RetentionClock(
                stored.GetValueOrDefault($"{row} now", start),
                stored.GetValueOrDefault($"{row} candidate", start),
                stored.GetValueOrDefault($"{row} waited"));
            clock = clock.Advance(wallMs, elapsedMs, kept * 1000);
            times[name] = clock.NowMs;
            rows.Add([$"{row} now", clock.NowMs]);
            rows.Add([$"{row} candidate", clock.CandidateMs]);
            rows.Add([$"{row} waited", clock.WaitedMs]);
        }

        await InsertAsync("positions", rows, "ON CONFLICT (name) DO UPDATE SET value = excluded.value", cancel);
        await CommitAsync(cancel);
        return times;
    }
}
