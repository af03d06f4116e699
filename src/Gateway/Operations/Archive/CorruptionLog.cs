namespace Quorate.Gateway.Operations.Archive;

/// <summary>Logs each corrupt row of the archive once, and annotates the gap that it leaves.</summary>
internal sealed partial class CorruptionLog(ArchiveIntake intake, string region, TimeProvider time, ILogger logger)
{
    /// <summary>Further rows are skipped without a message.</summary>
    private const int MaxRows = 1000;

    private readonly Lock _gate = new();
    private readonly HashSet<CorruptRow> _reported = [];

    public void Report(CorruptRow row)
    {
        using var alone = _gate.EnterScope();
        if (_reported.Count == MaxRows || _reported.Contains(row))
        {
            return;
        }

        _reported.Add(row);
        if (row == CorruptRow.Page)
        {
            Malformed(logger);
            return;
        }

        Skipped(logger, row.Table, row.Key);
        var at =
            DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(row.AtMs, 0, time.GetUtcNow().ToUnixTimeMilliseconds()));
        intake.Add(ArchiveIntake.Gap(region, at, CodedMessage.Of("archive.row_corrupt", ("table", row.Table))));
    }

    [LoggerMessage(3271, LogLevel.Warning,
        "The archive has a corrupt row in the table {Table}, where {Key}. Its contents are missing from the history.")]
    private static partial void Skipped(ILogger logger, string table, string key);

    [LoggerMessage(3273, LogLevel.Warning,
        "The archive's file has a corrupt page. Queries skip its rows where they can, and otherwise fail. "
        + "To replace the archive, follow the runbook under archive_behind.")]
    private static partial void Malformed(ILogger logger);
}
