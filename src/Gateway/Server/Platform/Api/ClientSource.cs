namespace Quorate.Server.Platform.Api;

/// <summary>What clients have, or wait for, of one feature: any number of entries for each.</summary>
internal sealed record ClientSource(Func<ClusterState, IEnumerable<ClientView>> Read);

internal static class ClientSourceExtensions
{
    /// <param name="read">Called while the state does not change, so that it is to be quick.</param>
    public static IServiceCollection AddClients(this IServiceCollection services, Func<ClusterState, IEnumerable<ClientView>> read) => services.AddSingleton(new ClientSource(read));
}
