namespace Quorate.Server.Primitives.Sessions;

/// <summary>Who uses the cluster, and how much.</summary>
internal sealed class ClientsTable : ITable<ClientView>
{
    public static IReadOnlyDictionary<string, Func<ClientView, long?>> Figures { get; } = new Dictionary<string, Func<ClientView, long?>>
    {
        ["requests"] = client => (long)(client.Requests * 1000),
        ["bytes"] = client => (long)client.Bytes,
        ["holds"] = client => client.Holds,
        ["waits"] = client => client.Waits,
        ["messages"] = client => client.Messages,
    };

    public static string NameOf(ClientView item) => item.Name;

    public static IEnumerable<string?> TextsOf(ClientView item) => [item.Name];

    /// <summary>Everybody whose name stands at something, or who wrote lately.</summary>
    public static IEnumerable<ClientView> All(ClusterState state, string prefix, IEnumerable<ClientSource> sources, CallerRates rates)
    {
        var sessions = state.Sessions.All().ToDictionary(session => SessionIds.Text(session.Id)!, session => session.Name, StringComparer.Ordinal);
        var writing = rates.All().Select(rate => rate with { Name = sessions.GetValueOrDefault(rate.Name) ?? rate.Name });
        return sources.SelectMany(source => source.Read(state)).Concat(writing)
            .Where(client => client.Name.StartsWith(prefix, StringComparison.Ordinal))
            .GroupBy(client => client.Name, StringComparer.Ordinal)
            .Select(client => client.Aggregate((sum, each) => new ClientView(
                sum.Name, sum.Requests + each.Requests, sum.Bytes + each.Bytes, sum.Holds + each.Holds, sum.Waits + each.Waits, sum.Messages + each.Messages)))
            .OrderBy(client => client.Name, StringComparer.Ordinal);
    }
}
