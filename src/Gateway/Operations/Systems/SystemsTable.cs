namespace Quorate.Gateway.Systems;

/// <summary>The list of one facet.</summary>
internal sealed class SystemsTable<TRow> : ITable<TRow>
    where TRow : SystemRow
{
    public static bool HasPrefix => false;

    public static IReadOnlyDictionary<string, Func<TRow, long?>> Figures { get; } = new (string Name, Delegate Of)[]
    {
        ("state", long? (SystemRow row) => SystemStates.Rank(row.State)),
        ("bytes", long? (SystemMember row) => row.Bytes),
        ("inSync", long? (SystemLeader row) => row.InSync.Count),
        ("waiters", long? (SystemLock row) => row.Waiters),
        ("expiresAt", long? (SystemLock row) => row.ExpiresAt?.UtcTicks),
        ("depth", long? (SystemQueue row) => row.Depth),
        ("oldestAt", long? (SystemQueue row) => row.OldestAt?.UtcTicks),
        ("behind", long? (SystemLag row) => row.Behind),
        ("behindSeconds", long? (SystemLag row) => (long)row.BehindSeconds),
    }.Where(figure => figure.Of is Func<TRow, long?>).ToDictionary(figure => figure.Name, figure => (Func<TRow, long?>)figure.Of);

    public static string NameOf(TRow item) => item.Id;

    public static IEnumerable<string?> TextsOf(TRow item) =>
        [item.Name, item.System, item.State, (item as SystemLag)?.Reads, (item as SystemLeader)?.Leader, .. (item as SystemLock)?.Holders ?? []];
}
