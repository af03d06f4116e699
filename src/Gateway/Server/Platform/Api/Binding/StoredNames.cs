namespace Quorate.Server.Platform.Api.Binding;

/// <summary>Looks up <see cref="Names.IsReserved">reserved names</see>: a write may use one that is stored already, but may not create one.</summary>
/// <remarks>The list is complete. Objects of all other kinds were introduced after these names had been reserved.</remarks>
internal static class StoredNames
{
    /// <param name="kind">The path segment before the name, or the member of an operation that holds it.</param>
    /// <param name="collection">For a document, its collection.</param>
    public static bool Contains(ClusterState state, string kind, string name, string? collection) => kind switch
    {
        "kv" or "key" => state.Kv.Get(name) is not null,
        "state" => state.Kv.Get(StateKeys.Prefix + name) is not null,
        "cache" => state.Cache.Get(name) is not null,
        "locks" => state.Locks.Get(name) is not null,
        "queues" or "queue" => state.Queues.Get(name) is not null,
        "elections" => state.Elections.Get(name) is not null,
        "collections" or "collection" or "brakes" => state.Documents.Get(name) is not null,
        "docs" => collection is not null && state.Documents.Get(collection)?.Get(name) is not null,
        "blobs" => state.Blobs.Get(name) is not null || state.Blobs.GetUpload(name) is not null,
        "followers" => state.Sync.GetFollower(name) is not null,
        _ => false,
    };
}
