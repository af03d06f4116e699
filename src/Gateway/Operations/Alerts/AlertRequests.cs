using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>What the endpoints of alerts, rules and channels share.</summary>
internal static class AlertRequests
{
    public const long DayMs = 86_400_000;
    public const string SeverityRule = "must be info, warning or critical";

    public static readonly ProblemKind AlertNotFound =
        new(ErrorCodes.AlertNotFound, StatusCodes.Status404NotFound, "There is no such alert or channel");

    public static string NameOf(HttpContext context) => context.Caller()?.Account ?? "anonymous";

    public static void Require(string field, bool holds, string what)
    {
        if (!holds)
        {
            throw new InvalidArgumentException(field, $"'{field}' {what}.");
        }
    }
}
