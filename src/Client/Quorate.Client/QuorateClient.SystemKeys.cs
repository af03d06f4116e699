namespace Quorate.Client;

/// <summary>The keys and streams of an attached Redis or etcd. Names are written as <see cref="EscapedNames"/> describes.</summary>
public sealed partial class QuorateClient
{
    /// <summary>Scans a part of the keys. Repeat with <see cref="SystemKeyPage.NextCursor"/> until it is null, even after an empty page.</summary>
    /// <param name="pattern">A glob that the whole name must match, such as <c>user:*:cart</c>.</param>
    /// <param name="type">One of <see cref="SystemKeyTypes"/>.</param>
    /// <param name="delimiter">Groups the names that contain it after the prefix into folders.</param>
    /// <exception cref="QuorateException"><c>action_not_allowed</c> without <c>allow=keys</c>.</exception>
    public Task<SystemKeyPage> ListSystemKeysAsync(
        string system, string? prefix = null, string? pattern = null, string? type = null, string? delimiter = null, int? limit = null, string? cursor = null,
        CancellationToken cancellation = default) => GetAsync<SystemKeyPage>(
        WithQuery(
            Routes.OfSystem(system, "keys"),
            ("prefix", prefix), ("pattern", pattern), ("type", type), ("delimiter", delimiter), ("limit", Text(limit)), ("cursor", cursor)),
        cancellation);

    /// <summary>Reads one page of a key's content, with the versions that the actions <c>edit-key</c>, <c>expire-key</c> and <c>delete-key</c> check.</summary>
    /// <param name="element">Reads only this hash field, list index or member. A large value is then paged like a string.</param>
    /// <exception cref="QuorateException"><c>not_found</c> if the key does not exist.</exception>
    public Task<SystemKeyContent> GetSystemKeyContentAsync(
        string system, string key, string? element = null, int? limit = null, string? cursor = null, CancellationToken cancellation = default) =>
        GetAsync<SystemKeyContent>(
            WithQuery(Routes.OfSystem(system, "keys") + ":content", ("key", key), ("element", element), ("limit", Text(limit)), ("cursor", cursor)),
            cancellation);

    /// <summary>Reads the length and the consumer groups of a Redis stream.</summary>
    public Task<SystemStreamView> GetSystemStreamAsync(string system, string stream, CancellationToken cancellation = default) =>
        GetAsync<SystemStreamView>(Routes.OfSystem(system, "streams", stream), cancellation);

    /// <summary>Lists the consumers of a stream's group, by name.</summary>
    public Task<Page<SystemConsumer>> ListStreamConsumersAsync(
        string system, string stream, string group, int? limit = null, string? cursor = null, CancellationToken cancellation = default) =>
        GetAsync<Page<SystemConsumer>>(
            WithQuery(Routes.OfSystem(system, "streams", stream, "groups", group, "consumers"), ("limit", Text(limit)), ("cursor", cursor)), cancellation);

    /// <summary>Lists the entries that a stream's group has received but not acknowledged, oldest first.</summary>
    /// <param name="consumer">Only the entries of this consumer.</param>
    public Task<Page<SystemPendingEntry>> ListPendingEntriesAsync(
        string system, string stream, string group, string? consumer = null, int? limit = null, string? cursor = null,
        CancellationToken cancellation = default) => GetAsync<Page<SystemPendingEntry>>(
        WithQuery(Routes.OfSystem(system, "streams", stream, "groups", group, "pending"), ("consumer", consumer), ("limit", Text(limit)), ("cursor", cursor)),
        cancellation);
}
