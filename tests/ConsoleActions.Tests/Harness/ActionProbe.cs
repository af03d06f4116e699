using System.Reflection;
using System.Runtime.CompilerServices;
using Quorate.Dashboard;

namespace Quorate.ConsoleActions.Tests.Harness;

/// <summary>
/// Records the console's actions that succeed in this process. <c>tests/Weaver</c> lists them, and makes them report
/// here. Only this project's copy of the console has the probes, so a call to a fake gateway never counts.
/// </summary>
internal static class ActionProbe
{
    public const string Kind = "console";

    private static readonly ConditionalWeakTable<object, string> SystemActionOf = [];

    /// <summary>Each place in the console's code that calls the client to send anything but a read.</summary>
    public static IReadOnlyList<string> CallSites { get; } =
    [
        .. typeof(DashboardOptions).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Where(metadata => metadata.Value == "ConsoleAction")
            .Select(metadata => metadata.Key),
    ];

    /// <summary>The actions on attached systems share one call site, so each also has its own record.</summary>
    public static string NameOf(string systemAction) => $"system action {systemAction}";

    [ModuleInitializer]
    internal static void Listen()
    {
        if (Reach.Folder is not null)
        {
            AppContext.SetData("QuorateProbe", new Action<object?, MethodBase?, object?, object?[]>(OnReturn));
        }
    }

    /// <summary>
    /// A client method reports first. If the console has called it, the call site then reports the same result.
    /// </summary>
    private static void OnReturn(object? result, MethodBase? method, object? target, object?[] arguments)
    {
        if (result is not Task call)
        {
            return;
        }

        if (method?.Name == nameof(QuorateClient.ActOnSystemAsync))
        {
            SystemActionOf.AddOrUpdate(call, $"{arguments[1]}");
        }
        else if (method is null && target is string site)
        {
            call.ContinueWith(
                done => Record(site, done),
                CancellationToken.None,
                TaskContinuationOptions.OnlyOnRanToCompletion | TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default);
        }
    }

    private static void Record(string site, Task call)
    {
        Reach.Record(Kind, site);
        if (SystemActionOf.TryGetValue(call, out var action))
        {
            Reach.Record(Kind, NameOf(action));
        }
    }
}
