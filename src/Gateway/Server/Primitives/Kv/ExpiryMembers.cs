using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Kv;

/// <summary>The members of a put that decide when a key or a cached value expires. A value that is read, edited and written back keeps its expiry.</summary>
/// <param name="Path">Precedes the member names in errors: empty, or a place with its dot, such as <c>then[3].</c></param>
internal record struct ExpiryMembers(string Path)
{
    private const string AtField = "expiresAt";
    private const string InField = "expiresInMs";
    private const string Expired = "The expiry of a put has passed, so its value expires at once";

    /// <summary>How far two gateways can disagree about the cluster's time.</summary>
    private const long SlackMs = 5000;

    public long? TtlMs { get; set; }

    /// <summary>Whether <c>ttlMs</c> is present, even as null.</summary>
    public bool NamesTtl { get; set; }

    public string? ExpiresAt { get; set; }

    /// <summary>Whether <c>expiresAt</c> is present, even as null.</summary>
    public bool NamesExpiresAt { get; set; }

    public long? ExpiresInMs { get; set; }

    /// <summary>Whether the object has a <c>revision</c>, as every value that was read does.</summary>
    public bool WasRead { get; set; }

    public string? ModifiedAt { get; set; }

    /// <inheritdoc cref="Resolve(ClusterClient, HttpResponse)"/>
    public static (long? TtlMs, long? AtMs) Resolve(OperationBody put, ClusterClient cluster)
    {
        var ttlMs = put.Duration("ttlMs", PutKeyBody.MinTtlMs, PutKeyBody.MaxTtlMs);
        return !put.Has(AtField) && !put.Has(InField) ? (ttlMs, null) : new ExpiryMembers(put.Field(""))
        {
            TtlMs = ttlMs,
            NamesTtl = put.Json("ttlMs") is not null,
            ExpiresAt = put.Text(AtField),
            NamesExpiresAt = put.Json(AtField) is not null,
            ExpiresInMs = put.Integer(InField),
            WasRead = put.Has("revision"),
            ModifiedAt = put.Text("modifiedAt"),
        }.Resolve(cluster, put.Response);
    }

    /// <returns>A TTL, or a time in Unix milliseconds, or neither for a value that does not expire.</returns>
    /// <exception cref="InvalidArgumentException">A member is not valid, or two contradict each other.</exception>
    public readonly (long? TtlMs, long? AtMs) Resolve(ClusterClient cluster, HttpResponse response)
    {
        var leftMs = Durations.Require(Path + InField, ExpiresInMs, 0, PutKeyBody.MaxTtlMs + SlackMs);
        if (leftMs == 0)
        {
            leftMs = 1;
        }

        var givenAtMs = UnixMsOf(ExpiresAt);
        if (ExpiresAt is not null && givenAtMs is null)
        {
            throw Invalid(AtField, "must be a time with an offset, such as 2030-01-31T12:00:00Z.");
        }

        // No response has 'ttlMs'. A caller that adds it as null to a value that was read removes the expiry.
        if (TtlMs is not null || (NamesTtl && WasRead) || (ExpiresAt is null && ExpiresInMs is null))
        {
            return (TtlMs, null);
        }

        if (givenAtMs is not { } atMs)
        {
            var isRemoved = NamesExpiresAt && WasRead;
            WarnIf(!isRemoved && ExpiresInMs == 0, response);
            return (isRemoved ? null : leftMs, null);
        }

        var hasState = cluster.AppliedIndex.Value > 0;
        var ownMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var nowMs = hasState ? cluster.Calendar.At(cluster.Lease).UnixMs : ownMs;
        var latestMs = Math.Max(nowMs, ownMs) + SlackMs;
        if (atMs > latestMs + PutKeyBody.MaxTtlMs)
        {
            throw Invalid(AtField, "must be at most 365 days from now.");
        }

        // The difference is the time of the read, unless the caller has edited only one of the two members.
        if (atMs - leftMs is { } readMs && (readMs > latestMs || readMs < UnixMsOf(ModifiedAt) - SlackMs))
        {
            throw Contradiction();
        }

        WarnIf(atMs <= nowMs, response);
        return (null, atMs);
    }

    /// <summary>Warns once for a request, however many of its puts expire.</summary>
    private static void WarnIf(bool expiresAtOnce, HttpResponse response)
    {
        if (expiresAtOnce && !response.Headers.Warning.Any(warning => warning!.Contains(Expired, StringComparison.Ordinal)))
        {
            WarningHeader.Add(response, Expired);
        }
    }

    private static long? UnixMsOf(string? text) =>
        DateTime.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out var time) && time.Kind == DateTimeKind.Utc
            ? new DateTimeOffset(time).ToUnixTimeMilliseconds()
            : null;

    private readonly InvalidArgumentException Contradiction() =>
        Invalid(InField, $"contradicts '{AtField}'. To change the expiry, add 'ttlMs'. To remove it, set '{AtField}' to null.");

    private readonly InvalidArgumentException Invalid(string member, string what) => new(Path + member, $"'{Path}{member}' {what}");
}
