namespace Quorate.Client;

/// <summary>Opens the backend of a package of its own.</summary>
/// <param name="Scheme">What its connection strings begin with; with an <c>s</c> behind it they ask for TLS.</param>
public sealed record SyncProvider(string Scheme, Func<string, ISyncBackend> Open);

/// <summary>Lets the configuration choose the backend.</summary>
public static class SyncBackends
{
    /// <param name="connectionString">
    /// <c>memory://</c>, a gateway as <c>https://token@host:port</c>, gateways as <c>AddQuorate</c> takes them, or one of a
    /// provider.
    /// </param>
    /// <exception cref="FormatException">It is none of these.</exception>
    public static ISyncBackend Open(string connectionString, params IEnumerable<SyncProvider> providers)
    {
        SyncProvider[] all =
            [new(StateBackends.Memory, _ => new MemorySyncBackend()), new(Uri.UriSchemeHttp, OpenCluster), .. providers];
        var scheme = connectionString.Split("://")[0].TrimStart();
        return Array.Find(all, provider => scheme == provider.Scheme || scheme == provider.Scheme + "s")?.Open(connectionString)
            ?? throw new FormatException(
                $"The connection string of a backend must begin with one of {string.Join(", ", all.Select(provider => provider.Scheme + "://"))}.");
    }

    private static ClusterSyncBackend OpenCluster(string text)
    {
        var hasSeveral = text.IndexOf("://", StringComparison.Ordinal) != text.LastIndexOf("://", StringComparison.Ordinal);
        var hasToken = text.Contains("token=", StringComparison.OrdinalIgnoreCase) && text.Contains(';');
        if (hasSeveral || hasToken || !Uri.TryCreate(text, UriKind.Absolute, out var gateway))
        {
            return ClusterSyncBackend.Connect(text);
        }

        return Of(gateway);
    }

    private static ClusterSyncBackend Of(Uri gateway) =>
        new(new ClusterSyncOptions { GatewayUrl = new UriBuilder(gateway) { UserName = "" }.Uri, AccessToken = gateway.UserInfo is "" ? null : gateway.UserInfo });
}
