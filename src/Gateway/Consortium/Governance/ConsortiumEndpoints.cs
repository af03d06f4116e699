using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>The status of consensus, and what a verifier needs: the genesis file and receipts.</summary>
internal static class ConsortiumEndpoints
{
    public const string Tag = "Consortium";

    public static void Map(IEndpointRouteBuilder routes)
    {
        var consortium = routes.MapGroup("")
            .WithTag(Tag, "Byzantine mode: members, motions, policies, receipts and stake. Requires `Deployment:Mode=P2P`.")
            .Needs(AccessAreas.Cluster);
        consortium.MapOperation(HttpMethods.Get, Routes.Consortium, GetConsortium, ConsortiumRoutes.Needed);
        consortium.MapOperation(HttpMethods.Get, Routes.Genesis, GetGenesis, ConsortiumRoutes.Needed);
        consortium.MapQuery(Routes.Receipts + "/{id}", GetReceipt, ConsortiumRoutes.Needed, ConsortiumProblems.ReceiptNotFound).NeedsAccount();
    }

    /// <summary>Returns the members, the height and round, and any evidence of faults, as this gateway observes them. Works without a quorum.</summary>
    private static Ok<ConsortiumView> GetConsortium(HttpContext context) => TypedResults.Ok(context.Consortium().View);

    /// <summary>Returns the genesis file. A verifier must obtain its copy from a source that it trusts.</summary>
    private static Ok<JsonElement> GetGenesis(HttpContext context) => TypedResults.Ok(JsonElement.Parse(context.Consortium().GenesisJson));

    /// <summary>
    /// Returns the receipt for a write. The id is the value of the <c>Quorate-Receipt</c> response header, or the revision of any write. A receipt contains
    /// the command, so callers can fetch only their own receipts unless they may read everything.
    /// </summary>
    private static async Task<Results<Ok<ReceiptView>, ProblemResult>> GetReceipt(SegmentName id, HttpContext context)
    {
        var consortium = context.Consortium();
        var (index, ticket) = Array.ConvertAll(id.Value.Split('-'), Number) switch
        {
            [{ } only] => (only, (long?)null),
            [{ } first, { } second] => (first, second),
            _ => throw new InvalidArgumentException("id", $"'id' must be a revision or the value of a {Headers.Receipt} header, but is '{id.Value}'."),
        };

        // The write may have come through another gateway a moment ago.
        if (consortium.Cluster.AppliedIndex.Value < index)
        {
            await consortium.Cluster.ReadAsync(state => state.AppliedIndex, context.RequestAborted);
        }

        if (await consortium.ReceiptAsync(index, ticket, context.RequestAborted) is not { } receipt)
        {
            var oldest = consortium.View.Blocks.OldestReceiptIndex;
            return new ProblemResult(ConsortiumProblems.ReceiptNotFound, $"There is no result '{id.Value}'. This gateway retains receipts from {oldest} on.");
        }

        if (context.Caller() is { } caller && !(receipt.Member == consortium.View.Member && IsBy(caller, receipt.Command)))
        {
            caller.Rights.Require(AccessAreas.Everything, AccessLevels.Read, null);
        }

        return TypedResults.Ok(receipt.View);
    }

    private static long? Number(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>The credential tells an account from its namesake at an identity provider.</summary>
    private static bool IsBy(Caller caller, ReadOnlyMemory<byte>? entry) =>
        entry is { IsEmpty: false } data && CommandCodec.Decode(data, out _).Audit is { } audit
        && (audit.Account, audit.Credential) == (caller.Account, caller.SignedIn.Credential);
}
