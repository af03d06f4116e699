using System.Globalization;
using System.Text.Json;

namespace Quorate.Client;

public sealed partial class QuorateClient
{
    public Task<Page<ProcedureSummary>> ListProceduresAsync(
        string? prefix = null, int? limit = null, string? cursor = null, string? search = null, string? sort = null, int? offset = null,
        CancellationToken cancellation = default) =>
        ListAsync<ProcedureSummary>(Routes.Procedures, prefix, limit, cursor, cancellation, search, sort, offset);

    /// <summary>Reads the current version of a procedure.</summary>
    /// <exception cref="QuorateException"><c>procedure_not_found</c>.</exception>
    public Task<ProcedureView> GetProcedureAsync(string name, CancellationToken cancellation = default) =>
        GetAsync<ProcedureView>(Routes.Procedure(name), cancellation);

    /// <summary>Reads the retained versions of a procedure, newest first.</summary>
    /// <exception cref="QuorateException"><c>procedure_not_found</c>.</exception>
    public Task<Page<ProcedureView>> ListProcedureVersionsAsync(
        string name, int? limit = null, string? cursor = null, CancellationToken cancellation = default) =>
        ListAsync<ProcedureView>($"{Routes.Procedure(name)}/versions", null, limit, cursor, cancellation);

    /// <exception cref="QuorateException"><c>procedure_not_found</c>.</exception>
    public Task<ProcedureView> GetProcedureVersionAsync(string name, long version, CancellationToken cancellation = default) =>
        GetAsync<ProcedureView>(string.Create(CultureInfo.InvariantCulture, $"{Routes.Procedure(name)}/versions/{version}"), cancellation);

    /// <summary>Stores a new version of a procedure, unless the current version is identical.</summary>
    /// <param name="ifVersion">The version that must be current; 0: the procedure must not exist.</param>
    /// <exception cref="QuorateException"><c>procedure_invalid</c> with <c>line</c> and <c>column</c>, or <c>revision_mismatch</c>.</exception>
    public Task<PutProcedureResponse> PutProcedureAsync(
        string name, PutProcedureRequest procedure, long? ifVersion = null, string? reason = null, CancellationToken cancellation = default)
    {
        var request = PutSettings(Routes.Procedure(name), procedure, reason);
        AddIfMatch(request, ifVersion);
        return SendAsync<PutProcedureResponse>(request, cancellation);
    }

    /// <summary>Deletes a procedure with all its versions.</summary>
    /// <exception cref="QuorateException"><c>procedure_not_found</c>.</exception>
    public Task<DeletedResponse> DeleteProcedureAsync(string name, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(Request(HttpMethod.Delete, Routes.Procedure(name), reason: reason), cancellation);

    /// <summary>Runs the current version of a procedure as one transaction.</summary>
    /// <param name="idempotencyKey">A retry with the same key and arguments returns the first result and changes nothing.</param>
    /// <exception cref="QuorateException">
    /// <c>procedure_failed</c> or <c>procedure_limit_exceeded</c> with <c>line</c>, <c>procedure_conflict</c>, <c>procedure_unconfirmed</c>,
    /// or the error of a write.
    /// </exception>
    public Task<CallProcedureResponse> CallProcedureAsync(
        string name, JsonElement? args = null, string? idempotencyKey = null, string? reason = null, CancellationToken cancellation = default)
    {
        var request = Request(HttpMethod.Post, $"{Routes.Procedure(name)}/call", new CallProcedureRequest(args), reason);
        if (idempotencyKey is not null)
        {
            request.Headers.TryAddWithoutValidation(Headers.IdempotencyKey, idempotencyKey);
        }

        return SendAsync<CallProcedureResponse>(request, cancellation);
    }

    /// <summary>Runs a procedure or a draft without changing anything, and returns its reads and writes.</summary>
    /// <exception cref="QuorateException">The error that a call would return.</exception>
    public Task<DryRunProcedureResponse> DryRunProcedureAsync(string name, DryRunProcedureRequest request, CancellationToken cancellation = default) =>
        SendAsync<DryRunProcedureResponse>(Request(HttpMethod.Post, $"{Routes.Procedure(name)}/dry-run", request), cancellation);
}
