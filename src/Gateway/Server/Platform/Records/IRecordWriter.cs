namespace Quorate.Server.Platform.Records;

/// <summary>Accepts records for the archive. A call never waits for a disk or a database.</summary>
internal interface IRecordWriter
{
    /// <summary>The election that chooses the gateway which writes to the database.</summary>
    const string Election = "_system/archive";

    /// <summary>Whether the audit entries of ordinary writes are archived too.</summary>
    bool ArchivesAuditWrites { get; }

    void Add(params IEnumerable<RecordRow> records);

    /// <summary>Adds an entry to the list of changes and, optionally, an annotation to the charts.</summary>
    void Add(string region, EventView change, bool isMark = false);
}
