namespace Quorate.Server.Primitives.Transactions;

internal static class TransactionFeature
{
    public static IServiceCollection AddTransactions(this IServiceCollection services) => services
        .AddSingleton<OperationTable>()
        .AddRoutes(TransactionEndpoints.Map)
        .AddResults((_, _) => null, TransactionEndpoints.OutcomeOf);
}
