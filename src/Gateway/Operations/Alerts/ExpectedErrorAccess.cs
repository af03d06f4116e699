using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>The expected errors of an override are copied from jobs, and confirm a guess. They are therefore payloads.</summary>
internal static class ExpectedErrorAccess
{
    /// <summary>Omits the expected errors if the caller may not read the payloads of the override's queues.</summary>
    public static AlertOverrideView Narrow(AlertOverrideView view, HttpContext context)
    {
        if (view.ExpectedErrors is null || Of(view.Subject, context) is not { IsHidden: true } access)
        {
            return view;
        }

        return view with { ExpectedErrors = null, PayloadsHidden = access.Policy };
    }

    /// <exception cref="RefusedRequestException">The caller may not read those payloads.</exception>
    public static void Require(string subject, HttpContext context) => Of(subject, context).Require("'expectedErrors'");

    /// <summary>A system that is not attached yet has the default policy.</summary>
    private static PayloadAccess Of(string subject, HttpContext context)
    {
        var parts = subject.Split('/', 2);
        return PayloadAccess.OfStored(
            context, context.RequestServices, parts[0], parts.ElementAtOrDefault(1), PayloadPolicies.Default);
    }
}
