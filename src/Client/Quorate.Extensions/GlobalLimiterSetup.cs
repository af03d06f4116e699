using System.Diagnostics.CodeAnalysis;
using System.Threading.RateLimiting;
using Microsoft.Extensions.Options;

namespace Quorate.Extensions;

/// <summary>
/// Keeps ASP.NET Core's global limiter from counting a request twice. The middleware first tries all limiters synchronously. If one refuses, as
/// <see cref="QuorateRateLimiter.Partition"/> always does, it acquires from all of them again, and a window does not return the first permit.
/// So the global limiter is wrapped to skip the synchronous attempt too.
/// </summary>
/// <remarks>The options are recognized by name, because this package must also load in applications without ASP.NET Core.</remarks>
internal sealed class GlobalLimiterSetup<TOptions> : IPostConfigureOptions<TOptions>
    where TOptions : class
{
    [UnconditionalSuppressMessage("Trimming", "IL2090", Justification = "An application that sets the property keeps it.")]
    [UnconditionalSuppressMessage("Trimming", "IL2055", Justification = "The type argument has no requirements.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "The type argument is a class, so it shares the code of any other class.")]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(AsyncOnlyLimiter<object>))]
    public void PostConfigure(string? name, TOptions options)
    {
        if (typeof(TOptions).FullName == "Microsoft.AspNetCore.RateLimiting.RateLimiterOptions"
            && typeof(TOptions).GetProperty("GlobalLimiter") is { } property && property.GetValue(options) is { } limiter)
        {
            var wrapper = typeof(AsyncOnlyLimiter<>).MakeGenericType(property.PropertyType.GenericTypeArguments);
            property.SetValue(options, Activator.CreateInstance(wrapper, limiter));
        }
    }
}

/// <summary>Grants permits only through <c>AcquireAsync</c>, which completes synchronously unless the inner limiter queues the request.</summary>
internal sealed class AsyncOnlyLimiter<TResource>(PartitionedRateLimiter<TResource> inner) : PartitionedRateLimiter<TResource>
{
    public override RateLimiterStatistics? GetStatistics(TResource resource) => inner.GetStatistics(resource);

    protected override RateLimitLease AttemptAcquireCore(TResource resource, int permitCount) => QuorateRateLimiter.Refusal;

    protected override ValueTask<RateLimitLease> AcquireAsyncCore(TResource resource, int permitCount, CancellationToken cancellationToken) =>
        inner.AcquireAsync(resource, permitCount, cancellationToken);

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            inner.Dispose();
        }
    }

    protected override ValueTask DisposeAsyncCore() => inner.DisposeAsync();
}
