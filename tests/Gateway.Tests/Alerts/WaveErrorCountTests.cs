using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Platform;

namespace Quorate.Gateway.Tests.Alerts;

public sealed class WaveErrorCountTests
{
    [Theory]
    [InlineData(3, "Error: Timeout")]
    [InlineData(10, "Error of 10 jobs: Timeout")]
    [InlineData(10, "Error of 10 jobs, for example: HTTP 503 from 10.0.0.1", "HTTP <*> from <*>", "HTTP 503 from 10.0.0.1")]
    public void Errors_NeverCountMoreJobsThanTheWave(long newCount, string line, string error = "Timeout", string? example = null)
    {
        using var services = new ServiceCollection().BuildServiceProvider();
        var configuration = new ConfigurationBuilder().Build();
        var origin = new AlertOrigin(Options.Create(new GatewayOptions()), configuration, services);
        var at = DateTimeOffset.UnixEpoch;
        var problem = new HealthProblem(
            ProblemKinds.JobsFailed, ProblemSeverities.Warning, "jobs/mail", at, 100, null, "Wrong.", "Act.")
        {
            Failures = new(at, HasStopped: false) { NewSince = at, NewCount = newCount },
        }.Completed();
        var alert = new AlertView("a", ProblemKinds.JobsFailed, AlertStates.Firing, problem, null)
        {
            IncidentId = "1",
            Errors = [new AlertError(error, 10) { Example = example }],
        };
        var due = new DueAlert(null!, alert, null, alert.State);

        var notification = GroupedNotification.Compose(
            ProblemGrouping.LedByFirst([problem]), [due], origin, quotesErrors: true);

        Assert.Equal(line, Assert.Single(notification.Details));
    }
}
