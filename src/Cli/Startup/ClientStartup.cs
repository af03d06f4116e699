namespace Quorate.Cli;

/// <summary>Starts a client command on the .NET runtime, where loading types and compiling methods take far longer than the request.</summary>
internal static class ClientStartup
{
    public static int Run(string[] args)
    {
        // Output does not depend on the locale, so ICU is not needed. No listener receives metrics or traces.
        AppContext.SetSwitch("System.Globalization.Invariant", true);
        AppContext.SetSwitch("System.Globalization.PredefinedCulturesOnly", false);
        AppContext.SetSwitch("System.Diagnostics.Metrics.Meter.IsSupported", false);
        AppContext.SetSwitch("System.Net.Http.EnableActivityPropagation", false);

        // Otherwise reflection compiles a stub at a member's second use.
        AppContext.SetSwitch("Switch.System.Reflection.ForceInterpretedInvoke", true);
        if (args is not [Supervisor.Verb, ..])
        {
            WarmUp.Begin(WarmUp.Http);
            WarmUp.Begin(WarmUp.JsonAndSockets);
        }

        return CommandTree.Run(args);
    }
}
