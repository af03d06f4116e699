using Quorate.Gateway.Operations.Archive.Blocks;
using Quorate.Server.Platform.Records;
using static System.FormattableString;

namespace Quorate.Gateway.Operations.Archive;

/// <summary>A row of the archive that cannot be read. It costs only its own contents.</summary>
/// <param name="Key">Its primary key, as an SQL condition.</param>
/// <param name="AtMs">When its contents begin, in Unix milliseconds.</param>
internal sealed record CorruptRow(string Table, string Key, long AtMs)
{
    /// <summary>A page of SQLite's file. SQLite does not say which rows it had.</summary>
    public static readonly CorruptRow Page = new("", "", 0);

    /// <summary>The tier of a block; otherwise null.</summary>
    public int? Step { get; private init; }

    /// <summary>The <see cref="BlockRow.Metric"/> of a block.</summary>
    public long Metric { get; private init; }

    public static CorruptRow Of(BlockRow row)
    {
        var key = Invariant($"step = {row.Step} AND at = {row.At} AND metric = {row.Metric} AND part = {row.Part}");
        var atMs = row.Step == BlockRow.Pending ? row.At : row.At * 1000;
        return new("blocks", key, atMs) { Step = row.Step, Metric = row.Metric };
    }

    public static CorruptRow Of(RecordRow row) => new(
        "records",
        Invariant($"kind = '{row.Kind}' AND region = '{row.Region}' AND at = {row.At} AND key = '{row.Key}'"),
        row.At);

    /// <summary>Whether a decoder has failed because of its input.</summary>
    public static bool IsCause(Exception error) => error is InvalidDataException or InvalidOperationException
        or IOException or FormatException or JsonException or ArgumentException
        or IndexOutOfRangeException or OverflowException;
}
