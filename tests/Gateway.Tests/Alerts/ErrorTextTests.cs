using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Platform;

namespace Quorate.Gateway.Tests.Alerts;

public sealed class ErrorTextTests
{
    private const string Error = "No mailbox for Ann Miller";

    [Theory]
    [InlineData(AlertStates.Firing, false)]
    [InlineData(AlertStates.Firing, true)]
    [InlineData(AlertStates.Resolved, false)]
    [InlineData(AlertStates.Resolved, true)]
    public void ErrorOfAServer_IsQuotedOnlyOnRequest(string state, bool quotesErrors)
    {
        using var services = new ServiceCollection().BuildServiceProvider();
        var origin = new AlertOrigin(Options.Create(new GatewayOptions()), new ConfigurationBuilder().Build(), services);
        var at = DateTimeOffset.UnixEpoch;
        var problem = new HealthProblem(
            ProblemKinds.SystemAway, ProblemSeverities.Critical, "shop", at, null, Error, "shop is unreachable.", "Act.").Completed();
        var alert = new AlertView("a", problem.Kind, state, problem, null)
        {
            IncidentId = "1",
            Peak = new AlertPeak(at, 1, Error, problem.Message).Completed(problem),
        };

        var notification = GroupedNotification.Compose(
            ProblemGrouping.LedByFirst([problem]), [new DueAlert(null!, alert, null, state)], origin, quotesErrors);

        string[] forms = [notification.ToText(line => line), JsonSerializer.Serialize(notification.Alerts, ContractJson.Options)];
        Assert.All(forms, form => Assert.Contains("shop is unreachable.", form));
        Assert.All(forms, form => Assert.Equal(quotesErrors, form.Contains(Error, StringComparison.Ordinal)));
    }
}
