using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Regions;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>By how much changes would let the state grow. Less than nothing: it would shrink.</summary>
public sealed partial class DocumentTable
{
    /// <summary>Nothing for a command that is refused anyway.</summary>
    internal long Growth(DocumentCommand command) => command switch
    {
        _ when Refusal(command) is not null => 0,
        CollectionCreate create when Get(create.Collection) is null => StateSize.Of(create.Collection),
        DocumentPut put => Growth(put.Collection, put.Key, put.Value) + (regions.Settings is null ? 0 : StateSize.Of(put.Key) + put.Value.Length),
        DocumentDelete delete => Growth(delete.Collection, delete.Key, value: null),
        _ => 0,
    };

    /// <summary>A change of another region.</summary>
    internal long Growth(ChangeEvent change) =>
        change.Key is { } key
            ? Growth(change.Collection, key, change.Version?.Value) + GrowthOfConflicts(change, key)
            : 0;

    /// <summary>Open conflicts are never evicted, so a full region must not accept more of them.</summary>
    private long GrowthOfConflicts(ChangeEvent change, string key)
    {
        if (!regions.Conflicts.KeepsLosers || change.Version is not { } version)
        {
            return 0;
        }

        if (change.Settlement is { } settlement)
        {
            var isNew = settlement.Kind == SettlementKind.Overwritten
                && regions.Conflicts.Get(settlement.Conflict) is null;
            return isNew ? change.Cost : 0;
        }

        var before = Get(change.Collection)?.Versions(key) ?? VersionSet.Empty;
        var after = before.Join(version);
        return after.IsConflict && !before.IsConflict ? after.Versions.Sum(each => each.Cost) : 0;
    }

    private long Growth(string collection, string key, ReadOnlyMemory<byte>? value) =>
        (value is { } written ? StateSize.Of(key) + written.Length : 0) - (Get(collection)?.Get(key) is { } current ? DocumentCollection.SizeOf(current) : 0);
}
