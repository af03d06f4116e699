using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;

namespace Quorate.Cli;

/// <summary>Starts a client command on the .NET runtime, where loading types and compiling methods take far longer than the request.</summary>
internal static class ClientStartup
{
    /// <remarks>This method is compiled at every start, so it should use few types.</remarks>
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
        }

        var folder = Path.Combine(AppContext.BaseDirectory, "precompiled", Platform());
        var self = Path.Combine(folder, "quorate.dll");
        return File.Exists(self) ? RunIn(new PrecompiledContext(folder).LoadFromAssemblyPath(self), args) : RunCommand(args);
    }

    /// <remarks>Finds the type by its token, which the copy keeps. A search by name would first compile the parser for type names.</remarks>
    private static int RunIn(Assembly copy, string[] args) =>
        copy.ManifestModule.ResolveType(typeof(ClientStartup).MetadataToken).GetMethod(nameof(RunCommand), BindingFlags.NonPublic | BindingFlags.Static)!
            .CreateDelegate<Func<string[], int>>()(args);

    private static int RunCommand(string[] args)
    {
        if (args is not [Supervisor.Verb, ..])
        {
            ReflectedRecords.Install();
            WarmUp.Begin(WarmUp.JsonAndSockets);
        }

        return CommandTree.Run(args);
    }

    private static string Platform() =>
        (OperatingSystem.IsLinux() ? "linux" : OperatingSystem.IsMacOS() ? "osx" : OperatingSystem.IsWindows() ? "win" : "other")
        + RuntimeInformation.ProcessArchitecture switch { Architecture.X64 => "-x64", Architecture.Arm64 => "-arm64", _ => "-other" };

    /// <summary>Prefers the copies that ClientCode.targets made. A copy runs on one platform only, so the portable assemblies stay in place.</summary>
    private sealed class PrecompiledContext(string folder) : AssemblyLoadContext("precompiled")
    {
        protected override Assembly? Load(AssemblyName assemblyName) =>
            Path.Combine(folder, assemblyName.Name + ".dll") is var path && File.Exists(path) ? LoadFromAssemblyPath(path) : null;
    }
}
