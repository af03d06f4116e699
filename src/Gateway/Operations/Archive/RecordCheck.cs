using Quorate.Gateway.History;
using Quorate.Gateway.Incidents;
using Quorate.Gateway.Overview;
using Quorate.Gateway.Records;

namespace Quorate.Gateway.Archive;

/// <summary>
/// Checks records before any reader gets them. They have no checksum, because all releases parse their body.
/// </summary>
internal static class RecordCheck
{
    public static bool IsReadable(RecordRow row)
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
                RecordKinds.Incident => Incident.IsIntact(row.Read<Incident>()),
                RecordKinds.Picture => row.Read<Pictures.Frame>() is { Things: not null },
                RecordKinds.Overview => row.Read<OverviewSnapshot>() is not null,
                RecordKinds.OverviewSamples => row.Read<List<OverviewSample>>() is not null,
                RecordKinds.Rows or RecordKinds.Trends => row.Read<byte[]>() is not null,
                _ => row.Read<JsonElement>().ValueKind != JsonValueKind.Null,
            };
        }
        catch (Exception error) when (CorruptRow.IsCause(error))
        {
            return false;
        }
    }
}
