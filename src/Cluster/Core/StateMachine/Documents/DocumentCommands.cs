using Quorate.Core.StateMachine.Documents.Versions;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>A command about a collection or a document in it.</summary>
public abstract record DocumentCommand(string Collection) : Command
{
    /// <summary>Each region that has written a document stays in its vector clock, until a deletion discards the clock.</summary>
    private const int MaxRegions = 8;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Documents.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => state.Documents.Growth(this);

    internal override CommandResult? Refusal(ClusterState state, in ApplyContext context) => state.Documents.Refusal(this);

    /// <remarks>Documents take room on their way to other regions, which was asked for before the first of them took any.</remarks>
    internal override CommandResult Carry(ClusterState state, in ApplyContext context) => state.Documents.Carry(this, context);

    /// <summary>A write whose condition fails returns the current document.</summary>
    private protected void CountMismatch(WorkMeter meter, string key, string? expected)
    {
        if (expected is not null && !meter.IsAtomic)
        {
            var conflict = meter.State.Documents.Refusal(this) as DocumentResult.Conflict;
            meter.Returns(Collection, key, conflict?.Current?.Value.Length ?? 0);
        }
    }

    private protected Footprint Touches(Footprint footprint, string key, string region)
    {
        var clock = footprint.State.Documents.Get(Collection)?.Get(key)?.Clock ?? VectorClock.Empty;
        return footprint.Writes(footprint.State.Documents, Collection).Name(key, "key").Name(region, "region", Raft.NodeId.MaxLength)
            .Require(this is DocumentDelete || clock[region] > 0 || clock.Counters.Count < MaxRegions, "region");
    }
}

/// <summary>What a last-writer-wins collection does with the versions that lose a conflict.</summary>
public enum LoserPolicy : byte
{
    /// <summary>A new collection keeps them. An existing one stays as it is.</summary>
    Default = 0,

    /// <summary>As <see cref="Default"/>, but the command fails if an existing collection discards them.</summary>
    Keep = 1,

    /// <summary>A new collection discards them. An existing one stays as it is.</summary>
    DiscardIfNew = 2,

    /// <summary>The collection discards them, even if it exists.</summary>
    Discard = 3,
}

/// <summary>Creates a collection. One that exists with the same strategy stays as it is.</summary>
public sealed record CollectionCreate(string Collection, ConflictStrategy Strategy) : DocumentCommand(Collection)
{
    public LoserPolicy Losers { get; init; }

    internal override void Declare(Footprint footprint) => footprint.Writes(footprint.State.Documents, Collection).Changes()
        .Require(!Collection.StartsWith("_system/", StringComparison.Ordinal), "name")
        .Limited(footprint.State.Documents, ItemKind.Whole, DocumentTable.MaxCollections, when: footprint.State.Documents.Get(Collection) is null);
}

/// <summary>Drops a collection with everything in it.</summary>
public sealed record CollectionDrop(string Collection) : DocumentCommand(Collection)
{
    internal override void Declare(Footprint footprint) => footprint.Writes(footprint.State.Documents, Collection).Changes()
        .Empties(work: 16L * (footprint.State.Documents.Get(Collection)?.Count ?? 0));
}

/// <summary>Writes a document.</summary>
/// <param name="Expected">
/// Only when the document has this revision; <see cref="DocumentTable.Absent"/>: only when it does not exist; null: always.
/// </param>
/// <param name="Region">Where the change is made.</param>
public sealed record DocumentPut(string Collection, string Key, string? Expected, string Region, ReadOnlyMemory<byte> Value) : DocumentCommand(Collection)
{
    internal override bool HasLongAnswer => Expected is not null;

    internal override IEnumerable<Claim> Claims => [new("document", Collection, Key)];

    internal override void CountWork(WorkMeter meter)
    {
        CountMismatch(meter, Key, Expected);
        meter.Writes(Collection, Key, Value.Length);
    }

    internal override void Declare(Footprint footprint) => Touches(footprint, Key, Region).Stores(ItemKind.Part, Key).Json(Value, "value");
}

/// <param name="Expected">As in <see cref="DocumentPut"/>.</param>
/// <param name="Region">Where the change is made.</param>
public sealed record DocumentDelete(string Collection, string Key, string? Expected, string Region) : DocumentCommand(Collection)
{
    internal override bool HasLongAnswer => Expected is not null;

    internal override IEnumerable<Claim> Claims => [new("document", Collection, Key)];

    internal override void CountWork(WorkMeter meter) => CountMismatch(meter, Key, Expected);

    internal override void Declare(Footprint footprint) => Touches(footprint, Key, Region).Changes(ItemKind.Part, Key);
}
