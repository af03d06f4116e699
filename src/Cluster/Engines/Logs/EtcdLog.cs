using System.Runtime.CompilerServices;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Mvccpb;
using Quorate.Engines.Connections;
using Quorate.Logs.Logs;

namespace Quorate.Engines.Logs;

/// <summary>A log in etcd: a key for each record, in the order of the revisions that created them. Writers share no key, so that none waits for another.</summary>
/// <param name="compacts">Whether trimming also compacts the history, which is that of all keys of this etcd.</param>
internal sealed class EtcdLog(EtcdConnection etcd, string prefix, bool compacts) : ICommandLog
{
    public const string CompactionDenied =
        "etcd denies the Compact request, which needs the root role in some versions. Run etcd with --auto-compaction-retention, or its history grows.";

    /// <summary>Half of etcd's default for <c>--max-txn-ops</c>.</summary>
    private const int PerTransaction = 64;

    /// <summary>Whether etcd denied the last attempt to compact its history.</summary>
    public bool IsCompactionDenied { get; private set; }

    /// <summary>Whether this gateway keeps etcd's history from growing.</summary>
    public bool CompactsHistory => compacts && !IsCompactionDenied;

    public async Task<long> AppendAsync(byte[] record, CancellationToken cancel) => (await etcd.AskAsync(
        (channel, call) => new KV.KVClient(channel).PutAsync(new() { Key = ByteString.CopyFromUtf8($"{prefix}{Guid.CreateVersion7():N}"), Value = UnsafeByteOperations.UnsafeWrap(record) }, call),
        cancel)).Header.Revision;

    /// <remarks>The keys first, then a watch: the history that a watch reads may have been compacted.</remarks>
    public async IAsyncEnumerable<IReadOnlyList<LogRecord>> ReadAsync(long from, [EnumeratorCancellation] CancellationToken cancel)
    {
        var (keys, revision) = await ListAsync(cancel);
        if (revision < from)
        {
            throw new PositionLostException();
        }

        foreach (var some in keys.Where(key => key.CreateRevision >= from).Chunk(PerTransaction))
        {
            var read = await RunAsync(some.Select(key => new RequestOp { RequestRange = new() { Key = key.Key, Revision = revision } }), cancel);
            yield return [.. read.Responses.Select(each => RecordOf(each.ResponseRange.Kvs[0]))];
        }

        var range = EtcdConnection.Prefix(prefix);
        using var watch = new Watch.WatchClient(etcd.Channel(etcd.Host)).Watch(await etcd.OptionsAsync(cancel));
        var create = new WatchCreateRequest { Key = range.Key, RangeEnd = range.RangeEnd, StartRevision = revision + 1, Filters = { WatchCreateRequest.Types.FilterType.Nodelete } };
        await watch.RequestStream.WriteAsync(new() { CreateRequest = create }, cancel);
        while (await watch.ResponseStream.MoveNext(cancel) && watch.ResponseStream.Current is { Canceled: false } heard)
        {
            yield return [.. heard.Events.Where(each => each.Kv.Version == 1).Select(each => RecordOf(each.Kv))];
        }

        throw new IOException("etcd closed the watch stream.");
    }

    public async Task<long?> LastAsync(CancellationToken cancel) => (await ListAsync(cancel)).Keys.LastOrDefault()?.CreateRevision;

    public async Task TrimAsync(long before, CancellationToken cancel)
    {
        foreach (var some in (await ListAsync(cancel)).Keys.Where(key => key.CreateRevision < before).Chunk(PerTransaction))
        {
            await RunAsync(some.Select(key => new RequestOp { RequestDeleteRange = new() { Key = key.Key } }), cancel);
        }

        try
        {
            if (compacts)
            {
                await etcd.AskAsync((channel, call) => new KV.KVClient(channel).CompactAsync(new() { Revision = before }, call), cancel);
                IsCompactionDenied = false;
            }
        }
        catch (RpcException error) when (error.StatusCode == StatusCode.OutOfRange)
        {
            // Another client has compacted further.
        }
        catch (RpcException error) when (error.StatusCode == StatusCode.PermissionDenied)
        {
            // The records were deleted. Their history is a reason to alert only when it threatens etcd's quota.
            IsCompactionDenied = true;
        }
    }

    private static LogRecord RecordOf(KeyValue key) => new(key.CreateRevision, key.Value.Memory);

    private async Task<(List<KeyValue> Keys, long Revision)> ListAsync(CancellationToken cancel)
    {
        var all = await etcd.RangeAsync(new(EtcdConnection.Prefix(prefix)) { KeysOnly = true }, cancel);
        return ([.. all.Kvs.OrderBy(key => key.CreateRevision)], all.Header.Revision);
    }

    private Task<TxnResponse> RunAsync(IEnumerable<RequestOp> operations, CancellationToken cancel) =>
        etcd.AskAsync((channel, call) => new KV.KVClient(channel).TxnAsync(new() { Success = { operations } }, call), cancel);
}
