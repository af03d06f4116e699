using Quorate.Node.Tests.Processes;

/// <summary>The entry point of <c>DOTNET_STARTUP_HOOKS</c>. The runtime requires this class name, without a namespace.</summary>
internal static class StartupHook
{
    public static void Initialize() => Gen0BallastTests.Measure();
}
