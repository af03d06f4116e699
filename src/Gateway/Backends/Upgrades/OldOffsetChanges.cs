using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Upgrades;

/// <summary>Release 0.4.0 stored only the last change of a group's offsets, under a name with the system's address.</summary>
internal static class OldOffsetChanges
{
    public static string NameOf(SystemView system, string group, string topic) =>
        OffsetHistory.HashOf($"{system.Name} {system.Address}", group, topic);

    /// <summary>Returns one record in the present form. The old change counts only while it is the newest.</summary>
    public static OffsetChange? Merge(OffsetChange? old, OffsetChange? last)
    {
        if (old is null || last?.At >= old.At)
        {
            return last;
        }

        return old with { Undoable = [old, .. last?.Undoable ?? []] };
    }
}
