using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;

namespace Quorate.Extensions;

/// <summary>
/// A test calls <c>AddQuorateInMemory</c> after the application has added its configuration. A provider that can be
/// replaced in this way therefore does not contact its gateway right away.
/// </summary>
internal sealed class InMemoryConfiguration(IConfigurationBuilder builder, bool isIntercepted)
{
    private static readonly string Key = typeof(InMemoryConfiguration).FullName!;

    /// <summary>Whether the provider must stay empty until the host is built. Otherwise the first read loads it.</summary>
    public bool AwaitsHost => isIntercepted || builder.Properties.ContainsKey(Key);

    /// <returns>Null if nothing can replace the gateway, as in an application that does not reference the server.</returns>
    public static InMemoryConfiguration? For(IConfigurationBuilder builder)
    {
        if (!QuorateServices.CanRunInMemory)
        {
            return null;
        }

        var isIntercepted = HostEvents.IsIntercepted;
        return isIntercepted || builder is IConfigurationManager ? new(builder, isIntercepted) : null;
    }

    /// <summary><c>AddQuorateInMemory</c> calls this by name.</summary>
    public static void Announce(IServiceCollection services)
    {
        services.AddKeyedSingleton<object>(Key, Key);
        var instances = services.Where(service => !service.IsKeyedService).Select(service => service.ImplementationInstance);
        if (instances.OfType<HostBuilderContext>().LastOrDefault()?.Configuration is IConfigurationBuilder configuration)
        {
            configuration.Properties[Key] = Key;
        }
    }

    /// <returns>Null unless the host's cluster is in memory.</returns>
    public static QuorateClient? ClientOf(IHost host) =>
        host.Services.GetKeyedService<object>(Key) is null ? null : host.Services.GetRequiredService<QuorateClient>();
}
