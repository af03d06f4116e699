using Quorate.Core.StateMachine.Blobs.Manifests;

namespace Quorate.Core.StateMachine.Blobs;

/// <summary>
/// What keeps a blob equal to one upload, from log format 9 on: conditions, an upload's headers, and replaced uploads.
/// </summary>
public sealed partial class BlobTable
{
    /// <summary>Uploads that a later one replaced, by the log index of the replacement. Their chunks are not retained.</summary>
    private readonly CowTree<long, BlobUpload> _replaced = new(Comparer<long>.Default, SizeOf);

    /// <summary>The recently replaced uploads of a blob, in log formats 9 to 11.</summary>
    public IReadOnlyList<BlobUpload> ReplacedUploads(string id) =>
        [.. _replaced.All().Select(pair => pair.Value).Where(upload => upload.Id == id)];

    /// <returns>Null if all conditions hold.</returns>
    public BlobResult.Changed? Check(string id, IReadOnlyList<BlobCondition> conditions)
    {
        // A version that is still arriving from another region has already replaced the readable one.
        var current = GetArrival(id)?.Content.Sha256 ?? Get(id)?.Sha256;
        return conditions.All(condition => condition.HoldsFor(current)) ? null : new BlobResult.Changed(current);
    }

    private static long SizeOf(BlobUpload upload) =>
        StateSize.Of(upload.Id) + SizeOf(upload.Chunks) + upload.Headers.Sum(StateSize.Of);

    private BlobResult AddHeaders(BlobUploadRequire require)
    {
        if (GetUpload(require.Id) is not { } upload || upload.Number != require.Number)
        {
            return new BlobResult.UploadUnknown();
        }

        string[] headers = [.. upload.Headers.Concat(require.Headers).Distinct(StringComparer.Ordinal)];
        if (headers.Length > BlobLimits.MaxUploadHeaders)
        {
            return new BlobResult.LimitReached("different checksums and conditions", BlobLimits.MaxUploadHeaders);
        }

        _uploads.Set(upload.Id, upload with { Headers = headers });
        return new BlobResult.UploadAt(upload.Chunks.Count);
    }

    /// <summary>The upload that has been idle longest, provided that it can be considered abandoned.</summary>
    private BlobUpload? FindAbandoned(in ApplyContext context)
    {
        if (!context.Rules.FencesUploads)
        {
            return null;
        }

        var oldest = Uploads.MinBy(upload => upload.MovedAt.Value)!;
        return oldest.MovedAt.AddMs(BlobLimits.IdleUploadMs) <= context.Lease ? oldest : null;
    }

    private void RememberReplaced(BlobUpload upload, in ApplyContext context)
    {
        if (context.Rules.NamesUploads || !context.Rules.KeepsUnseenWrites)
        {
            return;
        }

        var owner = context.Rules.FencesUploads ? upload.Owner : null;
        _replaced.Set(context.Index, upload with { MovedAt = context.Lease, Owner = owner, Headers = [] });
        if (_replaced.Count > BlobLimits.MaxUploads)
        {
            _replaced.Remove(_replaced.First.Key);
        }
    }

    private void ForgetReplaced(string id)
    {
        foreach (var (index, _) in _replaced.All().Where(pair => pair.Value.Id == id).ToList())
        {
            _replaced.Remove(index);
        }
    }

    private void ExpireReplaced(LeaseTime now)
    {
        while (_replaced.Count > 0 && _replaced.First.Value.MovedAt.AddMs(BlobLimits.ReplacedUploadMs) <= now)
        {
            _replaced.Remove(_replaced.First.Key);
        }
    }

    private IEnumerable<SnapshotRecord> FreezeUploadChecks()
    {
        var headers = _uploads.Freeze().All().Select(pair => pair.Value).Where(upload => upload.Headers.Count > 0).Select(
            upload => new SnapshotRecord(
                BlobFormat.BlobUploadHeadersTag, writer => writer.String(upload.Id).List(upload.Headers, BlobFormat.WriteText)));
        var replaced = _replaced.Freeze().All().Select(
            pair => new SnapshotRecord(
                BlobFormat.ReplacedUploadTag, writer => writer.VarInt(pair.Key).Item(pair.Value, ManifestFormat.Write)));
        var owners = _replaced.Freeze().All().Where(pair => pair.Value.Owner is not null).Select(
            pair => new SnapshotRecord(
                BlobFormat.ReplacedUploadOwnerTag, writer => writer.VarInt(pair.Key).String(pair.Value.Owner!)));
        return headers.Concat(replaced).Concat(owners);
    }

    private bool RestoreUploadChecks(byte tag, ref ByteReader reader)
    {
        switch (tag)
        {
            case BlobFormat.BlobUploadHeadersTag:
                var upload = GetUpload(reader.String())
                    ?? throw new FormatException("the headers of an upload come before the upload");
                _uploads.Set(upload.Id, upload with { Headers = reader.List(BlobFormat.ReadText) });
                return true;
            case BlobFormat.ReplacedUploadTag:
                _replaced.Set(reader.VarInt(), ManifestFormat.ReadUpload(ref reader));
                return true;
            case BlobFormat.ReplacedUploadOwnerTag:
                var index = reader.VarInt();
                if (!_replaced.TryGet(index, out var replaced))
                {
                    throw new FormatException("the owner of a replaced upload comes before the upload");
                }

                _replaced.Set(index, replaced with { Owner = reader.String() });
                return true;
            default:
                return false;
        }
    }
}
