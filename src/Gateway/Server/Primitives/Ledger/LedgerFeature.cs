using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Ledger;

internal static class LedgerFeature
{
    public static IServiceCollection AddLedger(this IServiceCollection services) => services
        .AddRoutes(Map)
        .AddResults(LedgerProblems.Of, LedgerViews.OutcomeOf)
        .AddOperations<LedgerOperations>();

    private static void Map(IEndpointRouteBuilder routes)
    {
        var ledger = routes.MapGroup("")
            .WithTag("Ledger", "Double-entry accounts and transfers, for budgets and quotas that cannot be overspent.")
            .Needs(AccessAreas.Ledger);
        LedgerAccountEndpoints.Map(ledger);
        LedgerTransferEndpoints.Map(ledger);
        LedgerMeterEndpoints.Map(ledger);
    }
}
