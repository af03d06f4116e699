namespace Quorate.Server.Platform.Records;

/// <summary>Ensures that an export or a replay does not lack records that this gateway has seen.</summary>
internal interface IArchivedRanges
{
    /// <summary>Waits until the records of the time range have reached the archive.</summary>
    /// <exception cref="RefusedRequestException">Records are delayed or lost, and the caller needs all.</exception>
    Task RequireWholeAsync(DateTimeOffset? from, DateTimeOffset? to, HttpContext context);
}
