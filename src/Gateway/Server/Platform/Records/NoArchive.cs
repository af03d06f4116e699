namespace Quorate.Server.Platform.Records;

/// <summary>The archive of a server without the Operations module. It stores nothing and rejects reads.</summary>
internal sealed class NoArchive : RecordReader, IRecordWriter
{
    public override bool IsEnabled => false;

    public bool ArchivesAuditWrites => false;

    public override IAsyncEnumerable<RecordRow> ScanAsync(RecordRange range, (long At, string Key)? after, CancellationToken cancel) =>
        throw new RefusedRequestException(new ProblemResult(Unavailable, "An embedded server keeps no history."));

    public void Add(params IEnumerable<RecordRow> records)
    {
    }

    public void Add(string region, EventView change, bool isMark = false)
    {
    }
}
