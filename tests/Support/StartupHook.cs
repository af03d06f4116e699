using Quorate.Testing;

/// <summary>
/// The runtime calls this in each process that <see cref="CommandReach.Observe"/> has prepared. It requires this name,
/// without a namespace.
/// </summary>
internal static class StartupHook
{
    public static void Initialize() => AppDomain.CurrentDomain.ProcessExit += (_, _) => CommandReach.RecordThisProcess();
}
