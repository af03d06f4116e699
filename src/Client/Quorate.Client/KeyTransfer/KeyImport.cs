using System.Runtime.InteropServices;
using System.Text.Json;

namespace Quorate.Client;

internal enum KeyImportAction
{
    Create,
    Update,
    Unchanged,
}

/// <summary>What an import does to one key.</summary>
/// <param name="Current">The key at the time of the preview; null if it did not exist.</param>
internal sealed record KeyImportItem(KeyFileEntry Entry, KeyView? Current)
{
    public KeyImportAction Action { get; } = Current is null ? KeyImportAction.Create
        : WrittenJson.HaveSameTokens(KeyExport.ValueOf(Current), Entry.Value) && (Entry.TtlMs is null || Current.ExpiresAt is not null)
            ? KeyImportAction.Unchanged
            : KeyImportAction.Update;
}

/// <summary>A key that the gateway did not write.</summary>
/// <param name="Code">One of <see cref="ErrorCodes"/>; <c>revision_mismatch</c> if the key changed after the preview.</param>
internal sealed record KeyImportFailure(string Key, string Code);

/// <summary>Imports keys in two steps: a preview, then writes that are conditional on the previewed revisions. It never deletes a key.</summary>
internal sealed class KeyImport
{
    private const int MaxBatchKeys = 250;

    /// <summary>Well below the default limit of a request body. A larger value is sent alone.</summary>
    private const int MaxBatchBytes = 128 << 10;

    /// <summary>An upper bound for the JSON around one key and its value, or around a batch.</summary>
    private const int FramingBytes = 160;

    /// <summary>Listing this many keys costs about as much as reading one.</summary>
    private const int ListedPerRead = 20;

    private readonly QuorateClient _client;
    private int? _maxPayloadBytes;

    private KeyImport(QuorateClient client, List<KeyImportItem> items) => (_client, Items) = (client, items);

    public IReadOnlyList<KeyImportItem> Items { get; }

    public int Written { get; private set; }

    public List<KeyImportFailure> Rejected { get; } = [];

    /// <summary>The changes that the gateway would reject at the time of the preview.</summary>
    public List<KeyObstacle> Obstacles { get; } = [];

    /// <summary>False if the gateway is too old to report <see cref="Obstacles"/>.</summary>
    public bool IsChecked => _maxPayloadBytes is not null || !Changes.Any();

    /// <summary>A single write that needs the agreement of other members opens a motion. A batch does not.</summary>
    public bool CanStart => Obstacles is [] || (Obstacles is [{ Code: ErrorCodes.AgreementRequired }] && Changes.Count() == 1);

    public IEnumerable<KeyImportItem> Changes => Items.Where(item => item.Action != KeyImportAction.Unchanged);

    /// <summary>Compares the entries with the current keys, and finds the obstacles. It changes nothing.</summary>
    /// <param name="progress">Receives the number of entries compared so far, and their total.</param>
    public static async Task<KeyImport> PreviewAsync(QuorateClient client, List<KeyFileEntry> entries, Action<long, long> progress, CancellationToken stop)
    {
        var listed = await ListAsync(client, entries, stop);
        var items = new List<KeyImportItem>(entries.Count);
        foreach (var page in entries.Chunk(Answers.PageSize))
        {
            foreach (var chunk in page.Chunk(KeyExport.ParallelReads))
            {
                items.AddRange(await Task.WhenAll(chunk.Select(async entry => new KeyImportItem(entry, await CurrentAsync(entry.Key)))));
            }

            progress(items.Count, entries.Count);
        }

        var import = new KeyImport(client, items);
        await (import.Changes.Any() ? import.FindObstaclesAsync(stop) : Task.CompletedTask);
        return import;

        async Task<KeyView?> CurrentAsync(string key) => listed is not null && listed.GetValueOrDefault(key) is not { Truncated: true } and var found
            ? found
            : await client.GetKeyAsync(key, stop).OrNullAsync();
    }

    public int Count(KeyImportAction action) => Items.Count(item => item.Action == action);

    /// <summary>Writes the changes in batches. If it throws, <see cref="Written"/> is the number of keys whose write was confirmed.</summary>
    /// <param name="progress">Receives the number of keys processed so far, and their total.</param>
    public async Task ApplyAsync(string? reason, Action<long, long> progress, CancellationToken stop)
    {
        var total = Changes.Count();
        foreach (var batch in Batches(SizeOf, () => 0))
        {
            var puts = new List<Operation.Put>(batch.Count);
            foreach (var item in batch)
            {
                puts.Add(new(item.Entry.Key, item.Entry.Value, await TtlOfAsync(item, stop), item.Current?.Revision ?? 0, item.Current?.SessionId));
            }

            var codes = puts is [var only]
                ? [await PutAsync(only, reason, stop)]
                : (await _client.RunBatchAsync(new(puts), reason, stop)).Results.Select(result => result.Ok ? null : result.Code).ToArray();
            Written += codes.Count(code => code is null);
            Rejected.AddRange(puts.Zip(codes).Where(pair => pair.Second is not null).Select(pair => new KeyImportFailure(pair.First.Key, pair.Second!)));
            progress(Written + Rejected.Count, total);
        }
    }

    /// <returns>The keys in the entries' common folder; null if reading each entry's key is cheaper.</returns>
    private static async Task<Dictionary<string, KeyView>?> ListAsync(QuorateClient client, List<KeyFileEntry> entries, CancellationToken stop)
    {
        if (entries.Count <= KeyExport.ParallelReads)
        {
            return null;
        }

        var common = entries[0].Key[..entries.Min(entry => entry.Key.AsSpan().CommonPrefixLength(entries[0].Key))];
        var folder = common[..(common.LastIndexOf('/') + 1)];
        return (await client.ListKeysAsync(folder, 1, cancellation: stop)).Total > (long)entries.Count * ListedPerRead
            ? null
            : (await Answers.AllAsync(cursor => client.ListKeysAsync(folder, Answers.PageSize, cursor, cancellation: stop))).ToDictionary(key => key.Key);
    }

    private static int SizeOf(KeyImportItem item) => JsonMarshal.GetRawUtf8Value(item.Entry.Value).Length;

    /// <summary>The request that writes this key alone.</summary>
    private static int BodySizeOf(KeyImportItem item) => JsonSerializer.SerializeToUtf8Bytes(
        new PutKeyRequest(item.Entry.Value, item.Entry.TtlMs ?? (item.Current?.ExpiresAt is null ? null : KeyFile.MaxTtlMs), item.Current?.SessionId),
        ClientJson.Of<PutKeyRequest>()).Length;

    private async Task FindObstaclesAsync(CancellationToken stop)
    {
        KeyPreflightResponse last;
        try
        {
            last = await _client.PreflightKeysAsync(new([]), stop);
        }
        catch (QuorateException error) when (error.Code == ErrorCodes.NotFound)
        {
            return;
        }

        var limit = _maxPayloadBytes = last.MaxPayloadBytes;
        foreach (var batch in Batches(_ => 0, () => last.Charges.Keys.Sum(account => FramingBytes + (6 * account.Length))))
        {
            var byExcess = batch.ToLookup(item => SizeOf(item) + FramingBytes > limit && BodySizeOf(item) > limit);
            Obstacles.AddRange(byExcess[true].Select(item => new KeyObstacle(
                item.Entry.Key, ErrorCodes.PayloadTooLarge, $"Its request has {BodySizeOf(item)} bytes, and the limit is {limit} (Gateway:MaxPayloadBytes).")));
            PlannedKey[] planned = [.. byExcess[false].Select(item => new PlannedKey(item.Entry.Key, SizeOf(item)))];
            last = await _client.PreflightKeysAsync(new(planned, last.GrowthBytes, last.Charges), stop);
            Obstacles.AddRange(last.Obstacles);
        }
    }

    /// <param name="otherBytes">What the next request contains besides its items.</param>
    private IEnumerable<List<KeyImportItem>> Batches(Func<KeyImportItem, int> valueBytes, Func<int> otherBytes)
    {
        var maxBytes = Math.Min(MaxBatchBytes, _maxPayloadBytes ?? MaxBatchBytes) - FramingBytes;
        var (batch, bytes) = (new List<KeyImportItem>(), 0);
        foreach (var item in Changes)
        {
            // A character of a key may be sent as a six-byte escape.
            var size = FramingBytes + valueBytes(item) + (6 * item.Entry.Key.Length);
            if (batch.Count == MaxBatchKeys || (batch.Count > 0 && bytes + size + otherBytes() > maxBytes))
            {
                yield return batch;
                (batch, bytes) = (new List<KeyImportItem>(), 0);
            }

            batch.Add(item);
            bytes += size;
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }

    /// <summary>A write replaces the TTL, so an entry without one sends what remains of the key's TTL.</summary>
    private async Task<long?> TtlOfAsync(KeyImportItem item, CancellationToken stop) => item is { Entry.TtlMs: null, Current.ExpiresAt: not null }
        ? Math.Max(1, (await _client.GetKeyAsync(item.Entry.Key, stop).OrNullAsync())?.ExpiresInMs ?? 0)
        : item.Entry.TtlMs;

    /// <returns>The error code; null if the key was written.</returns>
    private async Task<string?> PutAsync(Operation.Put put, string? reason, CancellationToken stop)
    {
        try
        {
            await _client.PutKeyAsync(put.Key, put.Value, put.IfRevision, put.TtlMs, reason, put.SessionId, stop);
            return null;
        }
        catch (QuorateException error) when (error.Problem.Status is 404 or 412 or 413)
        {
            return error.Code;
        }
    }
}
