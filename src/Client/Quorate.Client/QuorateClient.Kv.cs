using System.Globalization;
using System.Text.Json;

namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Keys under a prefix, in key order. Values over 4 KiB are left out; <see cref="GetKeyAsync"/> has them.</summary>
    /// <param name="limit">1 to 1000; null takes the gateway's default of 100.</param>
    public Task<Page<KeyView>> ListKeysAsync(
        string? prefix = null, int? limit = null, string? cursor = null, string? search = null, string? sort = null, int? offset = null, CancellationToken cancellation = default) =>
        ListAsync<KeyView>(Routes.Kv, prefix, limit, cursor, cancellation, search, sort, offset);

    /// <summary>What keys under a prefix begin with, up to their next slash.</summary>
    /// <param name="limit">1 to 1000; null takes the gateway's default of 100.</param>
    public Task<Page<KeyFolderView>> ListKeyFoldersAsync(string? prefix = null, int? limit = null, string? cursor = null, CancellationToken cancellation = default) =>
        ListAsync<KeyFolderView>(Routes.KvFolders, prefix, limit, cursor, cancellation);

    /// <exception cref="QuorateException"><c>key_not_found</c>.</exception>
    public Task<KeyView> GetKeyAsync(string key, CancellationToken cancellation = default) =>
        GetAsync<KeyView>(Routes.Key(key), cancellation);

    /// <summary>Writes a key.</summary>
    /// <param name="ifRevision">
    /// Writes only if the key still has this revision; 0 only if it does not exist. Null writes in any case.
    /// </param>
    /// <param name="sessionId">The session that the key ends with; null takes it out of the one it had.</param>
    /// <exception cref="QuorateException"><c>revision_mismatch</c>; the problem's <c>current</c> holds the other value. <c>session_not_found</c>.</exception>
    public Task<PutKeyResponse> PutKeyAsync(
        string key, JsonElement? value, long? ifRevision = null, long? ttlMs = null, string? reason = null, string? sessionId = null, CancellationToken cancellation = default)
    {
        var request = Request(HttpMethod.Put, Routes.Key(key), new PutKeyRequest(value, ttlMs, sessionId), reason);
        AddIfMatch(request, ifRevision);
        return SendAsync<PutKeyResponse>(request, cancellation);
    }

    /// <exception cref="QuorateException"><c>key_not_found</c> or <c>revision_mismatch</c>.</exception>
    public Task<DeleteKeyResponse> DeleteKeyAsync(string key, long? ifRevision = null, string? reason = null, CancellationToken cancellation = default)
    {
        var request = Request(HttpMethod.Delete, Routes.Key(key), reason: reason);
        AddIfMatch(request, ifRevision);
        return SendAsync<DeleteKeyResponse>(request, cancellation);
    }

    /// <summary>What a key holds and held before, newest first: at most its last 32 revisions. Also of keys that are gone.</summary>
    /// <exception cref="QuorateException"><c>key_not_found</c> when nothing is kept of the key.</exception>
    public Task<Page<KeyRevisionView>> GetKeyHistoryAsync(string key, int? limit = null, string? cursor = null, CancellationToken cancellation = default) =>
        ListAsync<KeyRevisionView>(Routes.KeyHistory(key), prefix: null, limit, cursor, cancellation);

    /// <summary>One revision of a key, with its whole value.</summary>
    public Task<KeyRevisionView> GetKeyRevisionAsync(string key, long revision, CancellationToken cancellation = default) =>
        GetAsync<KeyRevisionView>($"{Routes.KeyHistory(key)}/{revision}", cancellation);

    /// <summary>Compares, then does all of one branch. A transaction whose conditions do not hold is no error: see <see cref="TransactionResponse.Succeeded"/>.</summary>
    /// <exception cref="QuorateException">An operation could not be carried out, and so nothing was: the problem's <c>field</c> names it, such as <c>then[2]</c>.</exception>
    public Task<TransactionResponse> RunTransactionAsync(TransactionRequest request, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<TransactionResponse>(Request(HttpMethod.Post, Routes.Transactions, request, reason), cancellation);

    /// <summary>Carries out independent operations in one round of consensus; each has its own result, in order.</summary>
    public Task<BatchResponse> RunBatchAsync(BatchRequest request, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<BatchResponse>(Request(HttpMethod.Post, Routes.Batch, request, reason), cancellation);

    /// <summary>Reports which of a series of puts the gateway would reject now. It changes nothing.</summary>
    public Task<KeyPreflightResponse> PreflightKeysAsync(KeyPreflightRequest request, CancellationToken cancellation = default) =>
        PostAsync<KeyPreflightResponse>(Routes.KvPreflight, request, cancellation);

    /// <summary>The revision goes as the bare number of the contract, which HttpClient's typed header would refuse without quotes.</summary>
    private static void AddIfMatch(HttpRequestMessage request, long? revision)
    {
        if (revision is { } value)
        {
            request.Headers.TryAddWithoutValidation("If-Match", value.ToString(CultureInfo.InvariantCulture));
        }
    }
}
