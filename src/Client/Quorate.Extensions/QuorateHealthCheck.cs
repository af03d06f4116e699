using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Quorate.Extensions;

internal sealed class QuorateHealthCheck(
    QuorateClient client, IConfiguration? configuration, HandlerHost? handlers, TimeSpan timeout) : IHealthCheck
{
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
        var failures = KeyConfigurationProvider.Within(configuration).Select(settings => settings.Failure).OfType<string>().ToList();
        failures.AddRange(handlers?.Failures ?? []);
        if (failures.Count > 0)
        {
            return HealthCheckResult.Degraded(string.Join(' ', failures));
        }

        return HealthCheckResult.Healthy("A gateway responds, and a quorum confirms the leader.");
    }
}
