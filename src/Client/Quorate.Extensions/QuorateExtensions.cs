using System.Diagnostics.CodeAnalysis;
using Medallion.Threading;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Quorate.Extensions;

/// <summary>Puts Quorate behind the interfaces of .NET. All use the <see cref="QuorateClient"/> that <c>AddQuorate</c> or <see cref="AddQuorateClient"/> registers.</summary>
public static class QuorateExtensions
{
    /// <summary>The client from a connection string, with a health check, traces and metrics: Aspire's client integration, which works without Aspire too.</summary>
    public static IHostApplicationBuilder AddQuorateClient(this IHostApplicationBuilder builder, string connectionName = "quorate", Action<QuorateOptions>? configure = null)
    {
        builder.Services.AddQuorate(options =>
        {
            options.Connection = builder.Configuration.GetConnectionString(connectionName);
            configure?.Invoke(options);
        });
        builder.Services.AddOptions<QuorateOptions>().Validate(options => options.Connection is not null, $"ConnectionStrings:{connectionName} is not set.");
        builder.Services.AddHealthChecks().AddQuorate(connectionName);
        builder.Services.AddOpenTelemetry().WithTracing(traces => traces.AddSource(QuorateTelemetry.Name)).WithMetrics(metrics => metrics.AddMeter(QuorateTelemetry.Name));
        return builder;
    }

    /// <summary>In place of <c>AddHostedService</c>: the service runs only in the replica that leads, as a new instance in each term. <see cref="LeaderService"/> explains the arguments.</summary>
    public static IServiceCollection AddLeaderService<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TService>(this IServiceCollection services, string name, TimeSpan? ttl = null)
        where TService : class, IHostedService =>
        AddLeaderOnly<TService>(services, name, primitive: null, ttl);

#pragma warning disable RS0026 // The required primitive distinguishes the overloads.
    /// <summary>The same with a choice of primitive.</summary>
    public static IServiceCollection AddLeaderService<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TService>(
        this IServiceCollection services, string name, LeaderPrimitive primitive, TimeSpan? ttl = null)
        where TService : class, IHostedService =>
        AddLeaderOnly<TService>(services, name, primitive, ttl);
#pragma warning restore RS0026

    /// <summary>Registers <see cref="IDistributedLockProvider"/>.</summary>
    /// <param name="ttl">See <see cref="LockOptions.Ttl"/>.</param>
    /// <param name="maxHold">See <see cref="LockOptions.MaxHold"/>.</param>
    public static IServiceCollection AddQuorateLocks(
        this IServiceCollection services, TimeSpan? ttl = null, TimeSpan? maxHold = null) =>
        services.AddSingleton<IDistributedLockProvider>(provider => new QuorateLockProvider(ClientOf(provider), ttl, maxHold));

    /// <summary>Registers <see cref="IDistributedCache"/>.</summary>
    /// <param name="prefix">Put before every key, to keep applications apart.</param>
    public static IServiceCollection AddQuorateCache(this IServiceCollection services, string prefix = "") =>
        services.AddSingleton(provider => new QuorateCache(ClientOf(provider), prefix)).AddSingleton<IDistributedCache>(provider => provider.GetRequiredService<QuorateCache>());

    /// <summary>Registers <see cref="HybridCache"/> over <see cref="AddQuorateCache"/>. What one replica sets or removes, the others with the same prefix drop from their memory.</summary>
    public static IHybridCacheBuilder AddQuorateHybridCache(this IServiceCollection services, string prefix = "", Action<HybridCacheOptions>? configure = null)
    {
        var builder = services.AddLogging().AddQuorateCache(prefix).RemoveAll<HybridCache>().AddHybridCache(options => configure?.Invoke(options));
        var inner = services.Single(service => service.ServiceType == typeof(HybridCache) && !service.IsKeyedService);
        services.Replace(ServiceDescriptor.Singleton<HybridCache>(provider => new QuorateHybridCache(
            (HybridCache)(inner.ImplementationFactory?.Invoke(provider) ?? ActivatorUtilities.CreateInstance(provider, inner.ImplementationType!)), provider.GetRequiredService<QuorateCache>(),
            provider.GetRequiredService<IOptions<HybridCacheOptions>>().Value, ClientOf(provider), prefix, provider.GetRequiredService<ILogger<QuorateHybridCache>>())));
        return builder;
    }

    /// <summary>Keeps the key ring under a prefix of keys. Whoever may read them can read the ring, unless a <c>ProtectKeysWith…</c> encrypts it.</summary>
    public static IDataProtectionBuilder PersistKeysToQuorate(this IDataProtectionBuilder builder, string prefix = "data-protection/")
    {
        ArgumentException.ThrowIfNullOrEmpty(prefix);
        builder.Services.AddOptions<KeyManagementOptions>().Configure<IServiceProvider>((options, provider) => options.XmlRepository = new QuorateKeyRing(ClientOf(provider), Calls.Folder(prefix)));
        return builder;
    }

    /// <summary>
    /// Healthy while one of the gateways answers and has a quorum. Degraded while the token is rejected, settings cannot be
    /// loaded, a handler cannot receive work, or a leader service cannot campaign.
    /// </summary>
    /// <param name="timeout">Default 5 s.</param>
    public static IHealthChecksBuilder AddQuorate(this IHealthChecksBuilder builder, string name = "quorate", HealthStatus? failureStatus = null, IEnumerable<string>? tags = null, TimeSpan? timeout = null) =>
        builder.Add(new HealthCheckRegistration(name, provider => new QuorateHealthCheck(
            ClientOf(provider), provider, timeout ?? TimeSpan.FromSeconds(5)), failureStatus, tags));

    internal static QuorateClient ClientOf(IServiceProvider provider) =>
        provider.GetService<QuorateClient>()
        ?? throw new InvalidOperationException("No Quorate connection is configured. Call services.AddQuorate(\"http://localhost:5080\").");

    private static IServiceCollection AddLeaderOnly<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TService>(
        IServiceCollection services, string name, LeaderPrimitive? primitive, TimeSpan? ttl)
        where TService : class, IHostedService =>
        services.AddLogging().AddKeyedScoped<TService>(nameof(Quorate)).AddSingleton<IHostedService>(
            provider => new LeaderOnly<TService>(provider, name, ttl) { ChosenPrimitive = primitive });
}
