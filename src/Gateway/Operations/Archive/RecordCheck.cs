using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive;

/// <summary>
/// Checks records before any reader gets them. They have no checksum, because all releases parse their body.
/// </summary>
/// <param name="ofFeatures">By kind, the checks of the records whose types belong to features.</param>
internal sealed class RecordCheck(Dictionary<string, Predicate<RecordRow>> ofFeatures)
{
    public bool IsReadable(RecordRow row)
    {
        try
        {
            return row.Kind switch
            {
                RecordKinds.Change or RecordKinds.Mark or RecordKinds.Notice =>
                    row.Read<EventView>() is { Topic: not null, Message: not null },
                RecordKinds.Activity or RecordKinds.KeyWriter => row.Read<IncidentEntry>() is { Event.Topic: not null },
                RecordKinds.Event => row.Read<BusEventView>() is { Topic: not null },
                RecordKinds.Term => row.Read<LeaderTerm>() is not null,
                RecordKinds.Audit => row.Read<AuditEntry>() is { Resource: not null },
                RecordKinds.Alert => row.Read<AlertView>() is { Problem: not null },
                RecordKinds.Rows or RecordKinds.Trends => row.Read<byte[]>() is not null,
                _ when ofFeatures.TryGetValue(row.Kind, out var isIntact) => isIntact(row),
                _ => row.Read<JsonElement>().ValueKind != JsonValueKind.Null,
            };
        }
        catch (Exception error) when (CorruptRow.IsCause(error))
        {
            return false;
        }
    }
}
