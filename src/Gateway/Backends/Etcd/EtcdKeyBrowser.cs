using Etcdserverpb;
using Google.Protobuf;
using Mvccpb;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Etcd;

/// <summary>Lists and reads the keys of an etcd. Keys are ordered, so a listing counts a large folder and continues after it.</summary>
internal sealed class EtcdKeyBrowser(EtcdConnection connection, Budget budget) : IKeyBrowser
{
    private const int StepKeys = 2000;
    private const int MaxSteps = 10;
    private const int ValuesPerRequest = 25;
    private const int LeasesPerRequest = 100;

    /// <summary>etcd reveals a value's size only by sending the value. Once a page has read this much, the remaining sizes are unknown.</summary>
    private const int MaxValueBytes = 16 << 20;

    public async Task<SystemKeyPage> ListAsync(KeyListing listing)
    {
        var start = listing.Start;
        var from = listing.Position is not { } position ? listing.FirstShown(start)
            : position.StartsWith(start, StringComparison.Ordinal) && position.All(character => character <= 0xff) ? listing.FirstShown(position)
            : throw Cursor.Invalid();
        var (keys, scanned, total) = (new List<KeyValue>(), 0L, (long?)null);
        for (var step = 0; step < MaxSteps && from is not null && listing.Count < listing.Limit && listing.Type is null or SystemKeyTypes.Text; step++)
        {
            // A range ends with its readable prefix, so that neither counts nor cursors depend on other keys.
            var end = listing.EndOfRange(from);
            var range = await RangeAsync(new(Range(from, end)) { KeysOnly = true, Limit = StepKeys });
            total ??= listing.Position is null ? range.Count : null;
            var (taken, last) = (0, "");
            foreach (var key in range.Kvs)
            {
                var name = KeyListing.ByteString(key.Key.Span);
                var matches = listing.Pattern?.Matches(name) ?? true;
                if (matches && listing.Count >= listing.Limit && listing.IsNew(name))
                {
                    break;
                }

                keys.AddRange(matches && listing.Add(name) ? [key] : []);
                (taken, last) = (taken + 1, name);
            }

            (scanned, from) = (scanned + taken, range.More || taken < range.Kvs.Count ? last + '\0' : null);
            if (from is not null && taken == range.Kvs.Count && listing.Pattern is null && listing.Shows(last) && listing.FolderOf(last) is { } folder
                && listing.ShowsAll(folder))
            {
                var rest = (await RangeAsync(new(Range(from, KeyListing.After(folder))) { CountOnly = true })).Count;
                listing.AddToFolder(folder, rest);
                (scanned, from) = (scanned + rest, taken + rest < range.Count ? KeyListing.After(folder) : null);
            }

            from = listing.FirstShown(from ?? end);
        }

        var sizes = await ReadSizesAndLeasesAsync(keys);
        var expiries = await ExpiriesAsync(keys);
        var rows = keys.Select(key => (
            KeyListing.ByteString(key.Key.Span),
            KeyFormat.KeyOf(key.Key.ToByteArray(), SystemKeyTypes.Text, sizes.GetValueOrDefault(key.Key), null, expiries.GetValueOrDefault(key.Lease))));
        return listing.ToPage(rows, listing.Type is null or SystemKeyTypes.Text ? from : null, scanned, total);
    }

    public async Task<SystemKeyContent?> ReadAsync(byte[] key, byte[]? element, int limit, string? cursor)
    {
        if (element is not null)
        {
            throw new InvalidArgumentException("element", "'element' does not apply to a string.");
        }

        if (key is [] || (await RangeAsync(new() { Key = ByteString.CopyFrom(key) })).Kvs is not [var found])
        {
            return null;
        }

        var offset = (int)Math.Min(Cursor.IdOf(cursor), found.Value.Length);
        var part = found.Value.Memory.Slice(offset, Math.Min(found.Value.Length - offset, KeyFormat.PageBytes));
        var (value, next) = KeyFormat.PartOf(part.Span, offset, found.Value.Length);
        var view = KeyFormat.KeyOf(key, SystemKeyTypes.Text, value.Bytes, null, (await ExpiriesAsync([found])).GetValueOrDefault(found.Lease));
        var version = $"{found.ModRevision}";
        return new(view, version, IsVersionPartial: false, [new(null, version, value)], next is { } at ? Cursor.Of(at) : null);
    }

    /// <summary>In etcd, the key <c>\0</c> stands for the first key, and as the end of a range for no end.</summary>
    private static RangeRequest Range(string from, string? to) => new()
    {
        Key = ByteString.CopyFrom(KeyListing.BytesOf(from is "" ? "\0" : from)),
        RangeEnd = ByteString.CopyFrom(KeyListing.BytesOf(to ?? "\0")),
    };

    private Task<RangeResponse> RangeAsync(RangeRequest range) => budget.AskAsync("Range", cancel => connection.RangeAsync(range, cancel));

    /// <summary>
    /// Also sets the lease of each key. etcd 3.7 omits it from a range of keys only, unless that is sorted by value.
    /// </summary>
    private async Task<Dictionary<ByteString, long?>> ReadSizesAndLeasesAsync(List<KeyValue> keys)
    {
        var sizes = new Dictionary<ByteString, long?>();
        var bytes = 0L;
        foreach (var some in keys.Chunk(ValuesPerRequest))
        {
            var omitsValues = bytes >= MaxValueBytes;
            var ranges = some.Select(key => new RangeRequest
            {
                Key = key.Key,
                Serializable = true,
                KeysOnly = omitsValues,
                SortTarget = RangeRequest.Types.SortTarget.Value,
            });
            var responses = await budget.AskAsync(
                "Range", cancel => Task.WhenAll(ranges.Select(range => connection.RangeAsync(range, cancel))), some.Length);
            foreach (var (key, response) in some.Zip(responses).Where(each => each.Second.Kvs.Count > 0))
            {
                var found = response.Kvs[0];
                key.Lease = found.Lease;
                sizes[key.Key] = omitsValues ? null : found.Value.Length;
                bytes += found.Value.Length;
            }
        }

        return sizes;
    }

    private async Task<Dictionary<long, DateTimeOffset?>> ExpiriesAsync(List<KeyValue> keys)
    {
        var expiries = new Dictionary<long, DateTimeOffset?>();
        foreach (var some in keys.Select(key => key.Lease).Where(lease => lease != 0).Distinct().Chunk(LeasesPerRequest))
        {
            var leases = await budget.AskAsync(
                "LeaseTimeToLive",
                cancel => Task.WhenAll(some.Select(id =>
                    connection.AskAsync((etcd, call) => new Lease.LeaseClient(etcd).LeaseTimeToLiveAsync(new() { ID = id }, call), cancel))),
                some.Length);
            foreach (var (id, lease) in some.Zip(leases))
            {
                expiries[id] = budget.Time.GetUtcNow().AddSeconds(lease.TTL);
            }
        }

        return expiries;
    }
}
