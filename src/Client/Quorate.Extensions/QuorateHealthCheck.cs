using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Quorate.Extensions;

internal sealed class QuorateHealthCheck(QuorateClient client, IServiceProvider services, TimeSpan timeout) : IHealthCheck
{
    private IEnumerable<IHostedService> Hosted => services.GetServices<IHostedService>();

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            return await Calls.InTimeAsync(AskAsync, cancellationToken, timeout);
        }
        catch (Exception error) when (error is QuorateException || Calls.IsOutage(error))
        {
            return new HealthCheckResult(context.Registration.FailureStatus, error.Message);
        }
    }

    private async Task<HealthCheckResult> AskAsync(CancellationToken cancellation)
    {
        await client.RequireReadyAsync(cancellation);
        var failures = KeyConfigurationProvider.Within(services.GetService<IConfiguration>())
            .Select(settings => settings.Failure)
            .Concat(Hosted.OfType<LeaderService>().Select(service => service.Failure))
            .Concat(Hosted.OfType<HandlerHost>().SelectMany(host => host.Failures))
            .Prepend(await WhyRejectedAsync(cancellation))
            .OfType<string>()
            .ToList();
        if (failures.Count > 0)
        {
            return HealthCheckResult.Degraded(string.Join(' ', failures));
        }

        return HealthCheckResult.Healthy("A gateway responds, and a quorum confirms the leader.");
    }

    /// <summary>Readiness needs no token, and loops wait for a new token without failing.</summary>
    /// <returns>Null if the gateway accepts the client.</returns>
    private async Task<string?> WhyRejectedAsync(CancellationToken cancellation)
    {
        try
        {
            await client.GetIdentityAsync(cancellation);
            return null;
        }
        catch (QuorateException error) when (error.Problem.Status is 401 or 429)
        {
            return $"The gateway rejects the configured token: {error.Message}";
        }
    }
}
