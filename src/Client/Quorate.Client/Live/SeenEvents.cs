using System.Text.Json;

namespace Quorate.Client;

/// <summary>Selects the events of a message that a subscriber has not received. A snapshot also has events of the past.</summary>
/// <param name="lastId">Null: the first snapshot has no new events.</param>
/// <param name="lastAt">No event that the subscriber has received is later.</param>
internal sealed class SeenEvents(long? lastId, DateTimeOffset lastAt)
{
    public List<BusEventView> TakeNew(LiveMessage message)
    {
        var events = message.Payload.Deserialize(ClientJson.Of<BusPayload>())!.Events;

        // Local events have no id. A cluster that started on empty data reuses ids, so only their times show that its events
        // are new.
        var isAfterGap = message.Kind == LiveKinds.Snapshot && lastId is not null;
        var unseen = events.Where(item => item.Id is null || item.Id > lastId || (isAfterGap && item.At > lastAt)).ToList();
        lastId = message.Version;
        lastAt = events.Select(item => item.At).Append(lastAt).Max();
        return unseen;
    }
}
