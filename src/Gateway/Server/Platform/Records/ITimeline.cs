namespace Quorate.Server.Platform.Records;

/// <summary>Stores the notices that the live feed reports.</summary>
public interface ITimeline
{
    /// <returns>The entry with its id; null if it is already stored.</returns>
    EventView? Add(EventView entry);

    /// <summary>All stored entries, newest first.</summary>
    IReadOnlyList<EventView> All();
}
