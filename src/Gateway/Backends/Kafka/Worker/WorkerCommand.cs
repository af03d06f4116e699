using System.Diagnostics;
using System.Reflection;
using System.Runtime.InteropServices;

namespace Quorate.Gateway.Backends.Kafka.Worker;

/// <summary>Finds the command that starts a worker on this host.</summary>
internal static class WorkerCommand
{
    private const string Gateway = "Quorate.Gateway";
    private const string Deps = ".deps.json";

    /// <returns>Null if there is none, as in a self-contained application that embeds the gateway.</returns>
    public static ProcessStartInfo? Find()
    {
        if ((Assembly.GetEntryAssembly()?.GetName().Name is Gateway or "quorate" ? OwnProgram() : EmbeddedGateway()) is not [var program, .. var arguments])
        {
            return null;
        }

        var start = new ProcessStartInfo(program, [.. arguments, KafkaWorker.Verb]);

        // Settings such as Cluster__Secret stay out of the worker and its core dumps. The gateway's heap settings are too large for it.
        start.Environment.Keys.Where(name => name.Contains("__") || name is "QUORATE_TOKEN" or "DOTNET_GCgen0size").ToList()
            .ForEach(name => start.Environment.Remove(name));
        start.Environment["DOTNET_gcServer"] = "0";

        // A killed process would leave its diagnostic sockets behind.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        return start;
    }

    private static string[] OwnProgram() => Environment.ProcessPath is not { } path ? []
        : Path.GetFileNameWithoutExtension(path) == "dotnet" ? [path, Environment.GetCommandLineArgs()[0]]
        : [path];

    /// <summary>Runs the gateway's assembly with the application's dependencies. The application's own entry point must not run a second time.</summary>
    private static string[] EmbeddedGateway()
    {
        var dotnet = Path.GetFullPath($"../../../dotnet{(OperatingSystem.IsWindows() ? ".exe" : "")}", RuntimeEnvironment.GetRuntimeDirectory());
        var deps = $"{AppContext.GetData("APP_CONTEXT_DEPS_FILES")}".Split(';')[0];
        var (config, assembly) = (deps.Replace(Deps, ".runtimeconfig.json"), Path.Combine(AppContext.BaseDirectory, Gateway + ".dll"));
        return new[] { dotnet, deps, config, assembly }.All(File.Exists) ? [dotnet, "exec", "--runtimeconfig", config, "--depsfile", deps, assembly] : [];
    }
}
