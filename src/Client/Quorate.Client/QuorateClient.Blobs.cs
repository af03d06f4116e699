namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Lists blobs by id.</summary>
    /// <param name="cursor">The page before's <see cref="Page{T}.NextCursor"/>; null for the first.</param>
    public Task<Page<BlobView>> ListBlobsAsync(
        string? prefix = null, int? limit = null, string? cursor = null, string? search = null, string? sort = null, int? offset = null, CancellationToken cancellation = default) =>
        ListAsync<BlobView>(Routes.Blobs, prefix, limit, cursor, cancellation, search, sort, offset);

    /// <summary>What is on its way, and what each node has.</summary>
    public Task<BlobStatus> GetBlobStatusAsync(CancellationToken cancellation = default) => GetAsync<BlobStatus>(Routes.BlobTransfers, cancellation);

    /// <summary>Reads the content of a blob. Dispose of the stream.</summary>
    /// <remarks>
    /// If the connection is lost, the stream continues with a new request. It throws <see cref="IOException"/> if that
    /// fails, as when the blob has been deleted or replaced since.
    /// </remarks>
    /// <exception cref="QuorateException"><c>blob_not_found</c>.</exception>
    public async Task<Stream> GetBlobAsync(string id, CancellationToken cancellation = default)
    {
        using var request = Request(HttpMethod.Get, Routes.Blob(id));
        return await BlobDownload.OpenAsync(await AnswerAsync(request, cancellation), ResumeAsync, cancellation);

        async Task<HttpResponseMessage> ResumeAsync(long offset, string etag, CancellationToken cancel)
        {
            using var rest = Request(HttpMethod.Get, Routes.Blob(id));
            rest.Headers.Range = new(offset, null);
            rest.Headers.TryAddWithoutValidation("If-Match", etag);
            return await AnswerAsync(rest, cancel);
        }
    }

    /// <exception cref="QuorateException"><c>blob_not_found</c>.</exception>
    public Task<DeleteBlobResponse> DeleteBlobAsync(string id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeleteBlobResponse>(Request(HttpMethod.Delete, Routes.Blob(id), reason: reason), cancellation);

    /// <summary>Deletes a blob, but only if it has not changed since the caller read it.</summary>
    /// <param name="expectedSha256">The SHA-256 that the stored blob must have.</param>
    /// <exception cref="QuorateException"><c>blob_changed</c>, with the stored blob's <c>sha256</c>.</exception>
    public Task<DeleteBlobResponse> DeleteBlobIfUnchangedAsync(
        string id, string expectedSha256, string? reason = null, CancellationToken cancellation = default)
    {
        var request = Request(HttpMethod.Delete, Routes.Blob(id), reason: reason);
        request.Headers.TryAddWithoutValidation("If-Match", $"\"{expectedSha256}\"");
        return SendAsync<DeleteBlobResponse>(request, cancellation);
    }

    /// <summary>How far an upload is.</summary>
    /// <exception cref="QuorateException"><c>upload_not_found</c>.</exception>
    public Task<BlobUploadView> GetBlobUploadAsync(string id, CancellationToken cancellation = default) =>
        GetAsync<BlobUploadView>(Routes.BlobUpload(id), cancellation);

    /// <summary>Gives an upload up; the blob that has the id stays as it is.</summary>
    /// <exception cref="QuorateException"><c>upload_not_found</c>.</exception>
    public Task AbortBlobUploadAsync(string id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync(Request(HttpMethod.Delete, Routes.BlobUpload(id), reason: reason), cancellation);

    /// <summary>Aborts one upload, and not a later upload of the same blob.</summary>
    internal Task AbortBlobUploadAsync(BlobUploadView upload, string? reason)
    {
        var request = Request(HttpMethod.Delete, Routes.BlobUpload(upload.Id), reason: reason);
        request.Headers.Add(Headers.UploadId, Text(upload.Upload));
        return SendAsync(request, CancellationToken.None);
    }
}
