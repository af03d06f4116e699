using System.Runtime.CompilerServices;
using Quorate.Gateway;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Node.Hosting;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Cli;

/// <summary><c>quorate dev</c>, the only command that loads the gateway.</summary>
internal static partial class SetupCommands
{
    public const string KafkaWorkerVerb = KafkaWorker.Verb;

    /// <summary>The child process of <c>quorate dev</c>. Inlining it would make every command load the gateway.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static int RunKafkaWorker() => KafkaWorker.RunAsChild();

    /// <summary>Never replaces a context from <c>quorate login</c>, whose token may be the only copy.</summary>
    public static Contexts WithDev(Contexts saved, string name, Context dev)
    {
        var earlier = saved.All.GetValueOrDefault(name);
        saved.All[name] = earlier is { TokenFile: null } ? earlier : dev with { Other = earlier?.Other };
        return saved with { Current = saved.Current ?? name };
    }

    private static async Task RunDevAsync(Call call)
    {
        // Every command parses this option, so the gateway would not see the misspelling.
        if (call.Has(Call.Url))
        {
            throw new ExitException(
                (Exit)GatewayProcess.ConfigurationError, "'--url' is not an option of 'dev'. Did you mean --urls?");
        }

        call.Exit = (Exit)await GatewayProcess.RunAsync(["--data", Path.Combine(Contexts.Home, NameOfDev(call)), .. call.Rest], arguments =>
        {
            ServerProgram.Begin();
            var app = GatewayApplication.CreateBuilder(arguments, "quorate").BuildGateway();
            call.Stop.Register(app.Lifetime.StopApplication);
            var tokenFile = Path.GetFullPath(Path.Combine(GatewayConfiguration.DataDirectory(app.Configuration), "admin-token"));
            app.Lifetime.ApplicationStarted.Register(() => SaveDev(NameOfDev(call), new(app.Urls.First(), TokenFile: tokenFile)));
            return app;
        });
    }

    private static void SaveDev(string name, Context dev)
    {
        var contexts = Contexts.UpdateAsync(saved => WithDev(saved, name, dev)).GetAwaiter().GetResult();
        if (contexts.All[name].TokenFile is null)
        {
            Call.Complain($"The context '{name}' was created by 'quorate login' and is unchanged. Choose another name for this cluster with --context.");
        }
        else if (contexts.Current != name)
        {
            Call.Complain($"The current context is still '{contexts.Current}'. Run 'quorate context use {name}' to switch.");
        }
    }

    private static string NameOfDev(Call call) => call.Get(Call.ContextName) ?? "dev";
}
