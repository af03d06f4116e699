using Quorate.Core.StateMachine.Ledger;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Ledger;

/// <summary>Validates and authorizes transfers, for every route that accepts one.</summary>
internal static class LedgerRequests
{
    private const long MinTtlMs = 100;
    private const long DefaultTtlMs = 3_600_000;
    private const long MaxTtlMs = 30 * 86_400_000L;
    private const int MaxMemoBytes = 256;

    /// <summary>Only the debit needs a permission. If the credit needed one, every payer could also debit the payee.</summary>
    /// <param name="at">Precedes the member names in errors: empty, or a place with its dot, such as <c>then[3].</c></param>
    /// <exception cref="InvalidArgumentException">A member is not valid.</exception>
    /// <exception cref="RefusedRequestException">The caller may not debit the account.</exception>
    public static LedgerTransfer ToCommand(LedgerTransferRequest request, string at, Rights rights)
    {
        var (id, from, to) = (Names.Require(at + "id", request.Id), Names.Require(at + "from", request.From), Names.Require(at + "to", request.To));
        rights.Require(AccessAreas.Ledger, AccessLevels.Write, from);
        if (from == to)
        {
            throw Invalid(at + "to", "must differ from 'from'.");
        }

        if (request is { TtlMs: not null, Pending: not true })
        {
            throw Invalid(at + "ttlMs", "applies only to a pending transfer. Set 'pending' to true.");
        }

        Names.RequireText(at + "memo", request.Memo ?? "", MaxMemoBytes);
        long? ttlMs = request.Pending == true ? Durations.Require(at + "ttlMs", request.TtlMs, MinTtlMs, MaxTtlMs) ?? DefaultTtlMs : null;
        return new LedgerTransfer(id, from, to, OptionalAmount(at + "amount", request.Amount)!.Value, ttlMs, request.Memo is "" ? null : request.Memo);
    }

    public static LedgerLink ToCommand(LinkedTransfersRequest request, Rights rights)
    {
        if (request.Transfers is not { Count: > 0 and <= LedgerLink.MaxTransfers } requests)
        {
            throw Invalid("transfers", $"must have 1 to {LedgerLink.MaxTransfers} transfers.");
        }

        var (transfers, ids) = (new LedgerTransfer[requests.Count], new HashSet<string>(StringComparer.Ordinal));
        for (var i = 0; i < transfers.Length; i++)
        {
            transfers[i] = ToCommand(requests[i] ?? throw Invalid($"transfers[{i}]", "must be an object."), $"transfers[{i}].", rights);
            if (!ids.Add(transfers[i].Id))
            {
                throw Invalid($"transfers[{i}].id", "must differ from the ids of the other transfers.");
            }
        }

        return new LedgerLink(transfers);
    }

    /// <exception cref="InvalidArgumentException">The amount is given and not positive.</exception>
    public static long? OptionalAmount(string field, long? amount) => amount <= 0 ? throw Invalid(field, "must be a positive 64-bit integer.") : amount;

    private static InvalidArgumentException Invalid(string field, string what) => new(field, $"'{field}' {what}");
}
