namespace Quorate.Core.StateMachine.Ledger;

/// <param name="Minute">The start of the time bucket, in minutes since 1970.</param>
public readonly record struct SpendBucket(long Minute, long Amount);

/// <summary>The posted debits of an account: by minute for an hour, by hour for 2 days, and by UTC day for 30 days.</summary>
/// <param name="Latest">The minute of the last debit. Debits within one minute change only this bucket.</param>
/// <param name="Earlier">Oldest first.</param>
public readonly record struct SpendHistory(SpendBucket Latest, IReadOnlyList<SpendBucket> Earlier)
{
    public const int MinutesPerHour = 60;
    public const int MinutesPerDay = 24 * MinutesPerHour;
    public const int KeptMinutes = 60;
    public const int KeptHours = 48;
    public const int KeptDays = 30;

    private const long MsPerMinute = 60_000;

    internal static SpendHistory Empty => new(default, []);

    /// <summary>Returns the last <paramref name="count"/> time buckets, oldest first. The last one contains <paramref name="nowMs"/>.</summary>
    /// <param name="minutes">The length of a bucket.</param>
    public SpendBucket[] Buckets(long nowMs, int minutes, int count)
    {
        var first = (Math.Max(nowMs / MsPerMinute, Latest.Minute) / minutes) - count + 1;
        var buckets = new SpendBucket[count];
        for (var i = 0; i < count; i++)
        {
            buckets[i] = new SpendBucket((first + i) * minutes, 0);
        }

        foreach (var spent in Earlier.Append(Latest))
        {
            if ((spent.Minute / minutes) - first is >= 0 and var i)
            {
                buckets[i] = Plus(buckets[i], spent.Amount);
            }
        }

        return buckets;
    }

    /// <summary>Totals stop at the largest 64-bit number. Unlike balances, they only grow.</summary>
    internal static long Total(long total, long amount) => total > long.MaxValue - amount ? long.MaxValue : total + amount;

    internal SpendHistory Add(long amount, long nowMs)
    {
        var minute = nowMs / MsPerMinute;
        return amount == 0 ? this
            : minute <= Latest.Minute ? this with { Latest = Plus(Latest, amount) }
            : new SpendHistory(new SpendBucket(minute, amount), Compact(minute));
    }

    private static SpendBucket Plus(SpendBucket bucket, long amount) => bucket with { Amount = Total(bucket.Amount, amount) };

    private SpendBucket[] Compact(long now)
    {
        var kept = new List<SpendBucket>(Earlier.Count + 1);
        foreach (var bucket in Earlier.Append(Latest))
        {
            var age = now - bucket.Minute;
            if (bucket.Amount == 0 || age >= KeptDays * MinutesPerDay)
            {
                continue;
            }

            var length = age < KeptMinutes ? 1 : age < KeptHours * MinutesPerHour ? MinutesPerHour : MinutesPerDay;
            var start = bucket.Minute / length * length;
            if (kept.Count > 0 && kept[^1].Minute == start)
            {
                kept[^1] = Plus(kept[^1], bucket.Amount);
            }
            else
            {
                kept.Add(bucket with { Minute = start });
            }
        }

        return [.. kept];
    }
}
