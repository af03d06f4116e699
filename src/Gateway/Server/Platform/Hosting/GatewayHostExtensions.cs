using System.Net.Sockets;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Configuration.Json;
using Microsoft.Extensions.Configuration.Memory;
using Microsoft.Extensions.FileProviders;
using Quorate.Node.Storage;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Server.Platform.Hosting;

internal static class GatewayHostExtensions
{
    /// <summary>Makes the builder: settings beside the program and in the working directory, quiet logs, the configured listeners.</summary>
    public static WebApplicationBuilder CreateBuilder(string[] args, string? application = null)
    {
        var builder = CreateFrameworkBuilder(args, application);
        SettingsCheck.Process(builder.Configuration);
        Secrets.ReadFiles(builder.Configuration);
        builder.Logging.ClearProviders();
        builder.Logging.AddSimpleConsole(options =>
        {
            options.SingleLine = true;
            options.TimestampFormat = "HH:mm:ss.fff ";
        });
        builder.Logging.SetMinimumLevel(LogLevel.Warning);

        // Not in a file beside the program, which would take the place of the settings of an application that embeds it.
        builder.Configuration.Sources.Insert(0, new MemoryConfigurationSource
        {
            InitialData =
            [
                new("Logging:LogLevel:Microsoft.AspNetCore.DataProtection", "Error"),
                new("Logging:LogLevel:Microsoft.AspNetCore.Authentication.OpenIdConnect", "None"),
            ],
        });

        // It tells of each request, and of a start that fails, which this process says in a sentence. As long as it might, the framework begins an activity for each, which every wait then carries along.
        builder.Logging.AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None);
        var logs = new ServerLogs();
        builder.Services.AddSingleton(logs);
        foreach (var category in ServerLogs.Categories)
        {
            builder.Logging.AddFilter(category, level => level >= LogLevel.Warning && logs.AreHeard);
        }

        LoopbackBypass.Begin();
        var keys = new DirectoryInfo(Path.Combine(GatewayConfiguration.DataDirectory(builder.Configuration), "keys"));
        builder.Services.AddDataProtection().SetApplicationName("quorate");
        builder.Services.AddSingleton(provider => new ConsoleKeys(keys, provider.GetRequiredService<ILoggerFactory>()));
        builder.Services.AddOptions<KeyManagementOptions>().Configure<ConsoleKeys>((options, files) => options.XmlRepository = files);
        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = TimeSpan.FromSeconds(3));
        builder.Services.AddCors();
        builder.AddListeners();
        return builder;
    }

    /// <summary>Starts everything and listens.</summary>
    /// <exception cref="StartupException">The address is taken, not allowed or not this machine's.</exception>
    public static async Task StartListeningAsync(this WebApplication app)
    {
        ConnectionLimit.Apply(app.Services);
        try
        {
            await app.StartAsync();
        }
        catch (IOException error) when (error is not StorageException)
        {
            throw new StartupException($"{error.Message.TrimEnd('.')}. Stop the process that uses the address, or choose another with --urls.");
        }
        catch (SocketException error)
        {
            throw new StartupException($"Cannot listen on {app.Configuration[Listeners.UrlsKey]}: {error.Message}. "
                + $"Choose an address of this machine with --urls; a port below 1024 requires privileges.");
        }

        app.Services.GetRequiredService<ServerLogs>().AreHeard = true;
    }

    /// <summary>Where this gateway can be reached from its own process; to be asked only once it listens.</summary>
    public static Func<Uri> AddOwnAddress(this WebApplicationBuilder builder)
    {
        var address = new OwnAddress();
        builder.Services.AddSingleton(address);
        return () => address.Url;
    }

    private static WebApplicationBuilder CreateFrameworkBuilder(string[] args, string? application)
    {
        var local = Path.Combine(Environment.CurrentDirectory, SettingsFile.Name);
        var besideProgram = Path.Combine(AppContext.BaseDirectory, SettingsFile.Name);
        SettingsFile.RequireReadable(local);
        SettingsFile.RequireReadable(besideProgram);
        try
        {
            var builder = WebApplication.CreateBuilder(new WebApplicationOptions
            {
                Args = args,
                ContentRootPath = AppContext.BaseDirectory,
                ApplicationName = application ?? "Quorate.Gateway",
            });
            if (File.Exists(local) && Path.GetFullPath(local) != Path.GetFullPath(besideProgram))
            {
                // Below environment and command line.
                var sources = builder.Configuration.Sources;
                sources.Insert(Math.Min(1, sources.Count), new JsonConfigurationSource
                {
                    FileProvider = new PhysicalFileProvider(Environment.CurrentDirectory),
                    Path = SettingsFile.Name,
                    Optional = true,
                });
            }

            return builder;
        }
        catch (InvalidDataException error)
        {
            throw SettingsFile.Describe(error);
        }
    }
}

/// <summary>What server and host log. Until they run, they would tell in stack traces what this process says in a sentence.</summary>
internal sealed class ServerLogs
{
    public static readonly string[] Categories =
        ["Microsoft.AspNetCore.Server.Kestrel", "Microsoft.Extensions.Hosting.Internal.Host"];

    private volatile bool _areHeard;

    public bool AreHeard
    {
        get => _areHeard;
        set => _areHeard = value;
    }
}
