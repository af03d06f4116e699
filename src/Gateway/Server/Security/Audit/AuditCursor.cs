using Quorate.Gateway.Records;

namespace Quorate.Gateway.Audit;

/// <summary>Identifies an entry at every gateway and in the archive, which all give it different ids.</summary>
/// <param name="Id">Its id at the gateway that listed it.</param>
/// <param name="At">In Unix milliseconds.</param>
internal sealed record AuditMark(long Id, long At, long Revision, long Hash)
{
    public static AuditMark Of(AuditEntry entry) => new(entry.Id, entry.At.ToUnixTimeMilliseconds(), entry.Revision, HashOf(entry));

    public static long HashOf(AuditEntry entry) => RecordRow.HashOf(JsonSerializer.Serialize(entry with { Id = 0 }, ContractJson.Options));

    public bool Is(AuditEntry entry) => entry.Revision == Revision && HashOf(entry) == Hash;
}

/// <summary>A position in the audit log. It is valid at every gateway, because a proxy can send each page's request to another one.</summary>
internal sealed record AuditCursor
{
    /// <summary>The last entry that was listed from a gateway's files.</summary>
    public AuditMark? Last { get; init; }

    /// <summary>In a cursor of a release up to 0.4.0, which has only the id of that entry.</summary>
    public long? BeforeId { get; init; }

    /// <summary>The time of the last archived row that was read, in Unix milliseconds. Null while the list is in the files.</summary>
    public long? RowAt { get; init; }

    public string RowKey { get; init; } = "";

    /// <summary>Since when the files that were listed are complete.</summary>
    public DateTimeOffset? FilesFrom { get; init; }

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

        if (text.Split(' ') is [var at, var key])
        {
            return new() { RowAt = Cursor.IdOf(at), RowKey = key };
        }

        return new() { BeforeId = page.AfterNumber };
    }

    /// <summary>The released form of a cursor that continues in the archive.</summary>
    public static string EncodeBefore(DateTimeOffset time) => Cursor.Of($"{time.ToUnixTimeMilliseconds()} ");

    public string Encode() => Cursor.Of(JsonSerializer.Serialize(this, ContractJson.Options));
}
