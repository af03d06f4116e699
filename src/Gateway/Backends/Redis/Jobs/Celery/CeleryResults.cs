using System.Text;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>One step of a scan of the results.</summary>
/// <param name="Cursor">0 at the end of a pass.</param>
/// <param name="Heads">For each task: <see cref="CeleryResult.StatusIn"/>.</param>
internal sealed record ResultPage(string Cursor, List<(string Id, string? Status)> Heads);

/// <summary>Reads the result backend with plain commands, each of which touches one key or 500 names.</summary>
/// <param name="redis">Connected to the database of the results.</param>
internal sealed class CeleryResults(RedisServers redis, JobStore store, CeleryNames names)
{
    public const int MaxBytes = 1 << 20;

    private const string Request = "Reading Celery's results";
    private const int NamesPerScan = 500;
    private const int TailBytes = 2048;
    private const int BytesPerRequest = 4 << 20;

    /// <param name="scans">The number of SCAN commands.</param>
    public Task<ResultPage> ScanAsync(string cursor, int scans) => redis.ConverseAsync(
        store.Primary.Address, Request, send => ScanAsync(send, cursor, scans));

    /// <summary>Returns the status of each result that exists.</summary>
    public async Task<Dictionary<string, string?>> StatusesAsync(IReadOnlyList<string> ids)
    {
        var heads = await SendAsync(ids.Select(HeadOf));
        return StatusesOf(ids, heads).DistinctBy(each => each.Id).ToDictionary();
    }

    public async Task<List<long>> SizesAsync(IEnumerable<string> ids)
    {
        var sizes = await SendAsync(ids.Select(id => new object[] { "STRLEN", names.ResultPrefix + id }));
        return [.. sizes.Select(size => (long?)size ?? 0)];
    }

    /// <summary>Reads up to <see cref="MaxBytes"/> of each result that exists, in requests of a bounded size.</summary>
    public async IAsyncEnumerable<(string Id, CeleryResult Result)> ReadAsync(IReadOnlyList<string> ids)
    {
        var left = new Queue<(string Id, long Size)>(ids.Zip(await SizesAsync(ids)).Where(each => each.Second > 0));
        while (left.Count > 0)
        {
            var batch = new List<string>();
            var bytes = 0L;
            while (left.Count > 0 && bytes < Math.Min(BytesPerRequest, store.ReplyBytes))
            {
                var (id, size) = left.Dequeue();
                batch.Add(id);
                bytes += Math.Min(size, MaxBytes) + TailBytes;
            }

            var replies = await SendAsync(batch.SelectMany(PartsOf));
            var read = new List<(string Id, CeleryResult Result)>();
            foreach (var (id, parts) in batch.Zip(replies.Chunk(3)))
            {
                if ((byte[]?)parts[0] is [_, ..] head)
                {
                    var lifetime = (long)parts[2] < 0 ? (TimeSpan?)null : TimeSpan.FromSeconds((long)parts[2]);
                    read.Add((id, CeleryResult.Parse(head, (byte[]?)parts[1] ?? [], lifetime)));
                }
            }

            var failed = await FailedAmongAsync([.. read.Select(each => each.Result.ChordMember).OfType<string>()]);
            foreach (var (id, result) in read)
            {
                yield return (id, result with { HasFailedMember = failed.Contains(result.ChordMember) });
            }
        }
    }

    /// <summary>The index also knows a failure that only an event has reported, or whose result is gone.</summary>
    private async Task<HashSet<string?>> FailedAmongAsync(List<string> ids)
    {
        if (ids is [])
        {
            return [];
        }

        var statuses = await StatusesAsync(ids);
        var others = ids.FindAll(id => statuses.GetValueOrDefault(id) != CeleryResult.Failure);
        var records = await store.ReadEachAsync(others, id => [["EXISTS", names.Failures + id]]);
        return [.. ids.Except(records.Where(each => (long?)each.Replies[0] != 1).Select(each => each.Item))];
    }

    private static IEnumerable<(string Id, string? Status)> StatusesOf(IEnumerable<string> ids, RedisResult[] heads) =>
        from each in ids.Zip(heads)
        let head = (byte[]?)each.Second
        where head is [_, ..]
        select (each.First, CeleryResult.StatusIn(head));

    private async Task<ResultPage> ScanAsync(Func<object[], Task<RedisResult>> send, string cursor, int scans)
    {
        var ids = new List<string>();
        do
        {
            var page = await send(["SCAN", cursor, "MATCH", names.ResultPattern, "COUNT", NamesPerScan]);
            var keys = RedisServers.Items(page[1]).Select(key => Encoding.UTF8.GetString((byte[])key!));
            ids.AddRange(keys.Select(key => key[names.ResultPrefix.Length..]));
            cursor = $"{page[0]}";
            scans--;
        }
        while (scans > 0 && cursor != "0");

        var heads = await Task.WhenAll(ids.Select(id => send(HeadOf(id))));
        return new(cursor, [.. StatusesOf(ids, heads)]);
    }

    private object[] HeadOf(string id) => ["GETRANGE", names.ResultPrefix + id, 0, CeleryResult.HeadBytes - 1];

    private object[][] PartsOf(string id)
    {
        var key = names.ResultPrefix + id;
        return [["GETRANGE", key, 0, MaxBytes - 1], ["GETRANGE", key, -TailBytes, -1], ["TTL", key]];
    }

    public async Task<RedisResult[]> SendAsync(IEnumerable<object[]> commands)
    {
        object[][] all = [.. commands];
        return all is [] ? [] : await redis.PipelineAsync(store.Primary.Address, Request, all);
    }
}
