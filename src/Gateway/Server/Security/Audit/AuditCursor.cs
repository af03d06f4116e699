using Quorate.Server.Platform.Records;

namespace Quorate.Server.Security.Audit;

/// <summary>Identifies an entry at every gateway and in the archive, which all give it different ids.</summary>
/// <param name="Id">Its id at the gateway that listed it.</param>
/// <param name="At">In Unix milliseconds.</param>
internal sealed record AuditMark(long Id, long At, long Revision, long Hash, string? Region = null)
{
    public static AuditMark Of(AuditEntry entry) =>
        new(entry.Id, entry.At.ToUnixTimeMilliseconds(), entry.Revision, HashOf(entry), entry.Region);

    public static long HashOf(AuditEntry entry) => RecordRow.HashOf(JsonSerializer.Serialize(entry with { Id = 0 }, ContractJson.Options));

    public bool Is(AuditEntry entry) => entry.Revision == Revision && HashOf(entry) == Hash;
}

/// <summary>A position in the audit log. It is valid at every gateway, because a proxy can send each page's request to another one.</summary>
internal sealed record AuditCursor
{
    /// <summary>The last entry that was listed from a gateway's files.</summary>
    public AuditMark? Last { get; init; }

    /// <summary>The time of the last archived row that was read, in Unix milliseconds. Null while the list is in the files.</summary>
    public long? RowAt { get; init; }

    public string RowKey { get; init; } = "";

    /// <summary>Since when the files that were listed are complete.</summary>
    public DateTimeOffset? FilesFrom { get; init; }

    /// <summary>The end of the latest gap at any gateway that has supplied a page.</summary>
    public DateTimeOffset? GapEnd { get; init; }

    /// <summary>
    /// Null while the listed revisions descend. They do not across regions or a restore, and this is then the earliest time listed
    /// since, in Unix milliseconds.
    /// </summary>
    public long? EarliestAt { get; init; }

    /// <exception cref="InvalidArgumentException">The cursor is not from this list.</exception>
    public static AuditCursor Of(PageQuery page)
    {
        if (page.AfterName is not { } text)
        {
            return new();
        }

        if (text.StartsWith('{'))
        {
            var cursor = AuditLines.Parse<AuditCursor>(System.Text.Encoding.UTF8.GetBytes(text));
            return cursor is { RowKey: not null } ? cursor : throw Cursor.Invalid();
        }

        // A gateway of 0.9.0 continues a time range in the archive with this form.
        if (text.Split(' ') is [var at, var key])
        {
            return new() { RowAt = Cursor.IdOf(at), RowKey = key };
        }

        throw Cursor.Invalid();
    }

    /// <summary>The position after the next entry from the files.</summary>
    public AuditCursor After(AuditEntry entry)
    {
        var next = AuditMark.Of(entry);
        if (Last is null || (EarliestAt is null && next.Region == Last.Region && next.Revision <= Last.Revision))
        {
            return this with { Last = next };
        }

        return this with { Last = next, EarliestAt = Math.Min(EarliestAt ?? Last.At, next.At) };
    }

    /// <summary>
    /// Whether a gateway that lacks <see cref="Last"/> can resume at this entry. Both bounds only decrease, so paging ends. The
    /// revision is preferred, because a denial can enter the log long after its time.
    /// </summary>
    public bool CanResumeAt(AuditEntry entry)
    {
        if (EarliestAt is null && entry.Region == Last!.Region)
        {
            return entry.Revision < Last.Revision;
        }

        return entry.At.ToUnixTimeMilliseconds() < (EarliestAt ?? Last!.At);
    }

    public string Encode() => Cursor.Of(JsonSerializer.Serialize(this, ContractJson.Options));
}
