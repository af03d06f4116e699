namespace Quorate.EndToEnd;

/// <summary>Binary compatibility: an application that was compiled against the latest release runs on today's assemblies.</summary>
[Trait("Category", "Extended")]
public sealed class CompiledApplicationTests
{
    private const string Source = """
        using System.Text.Json;
        using Microsoft.Extensions.Logging.Abstractions;
        using Quorate.Client;
        using Quorate.Client.Coordination;
        using Quorate.Contracts;
        using Quorate.Engines.Connections;
        using Quorate.Engines.Logs;
        using Quorate.Gateway;
        using Quorate.Gateway.Hosting;

        if (args is ["list"])
        {
            Type[] samples = [typeof(InProcessGateway), typeof(MemoryEngine), typeof(QuorateClient), typeof(Routes), typeof(StartupException), typeof(KafkaEngine)];
            File.WriteAllLines("types", samples.SelectMany(type => type.Assembly.GetExportedTypes()).Select(type => type.AssemblyQualifiedName));
            return;
        }

        Console.WriteLine(typeof(QuorateClient).Assembly.GetName().Version);
        Console.WriteLine($"missing: [{string.Join(';', File.ReadLines("types").Where(name => Type.GetType(name) is null))}]");

        using var http = InProcessGateway.OpenInMemory(null, NullLoggerFactory.Instance);
        await using var held = await new QuorateClient(http).Locks.AcquireAsync("report", new() { Wait = TimeSpan.FromMinutes(1) });
        Console.WriteLine(held.Fence.Token > 0);

        var settings = new ConfigurationManager { ["Cluster:DataDirectory"] = "data" };
        await using var services = new ServiceCollection().AddQuorate(settings).BuildServiceProvider();
        var client = services.GetRequiredService<QuorateClient>();
        await client.PutKeyAsync("key", JsonSerializer.SerializeToElement("stored"));
        Console.WriteLine((await client.GetKeyAsync("key")).Value);

        using ILogEngine engine = new MemoryEngine();
        Console.WriteLine((await engine.CheckAsync(default)).Copies[0].Address);
        Console.WriteLine(KafkaEngine.TopicsOf(ConnectionString.Parse("kafka://127.0.0.1:9092/orders"))[1]);

        try
        {
            InProcessGateway.Open(new ConfigurationManager { ["Deployment:Mode"] = "Unknown" }, NullLoggerFactory.Instance);
        }
        catch (StartupException)
        {
            Console.WriteLine("rejected");
        }
        """;

    [EarlierVersionFact]
    public async Task Application_compiledAgainstTheRelease_runsUnchanged()
    {
        var released = Path.GetDirectoryName(await EarlierVersion.Release.BuildGatewayAsync());
        var output = await Terminal.RunAsync(gateway: null, script: $"""
            cat > Shop.csproj <<'END'
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup><TargetFramework>net10.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings></PropertyGroup>
              <ItemGroup><Reference Include="{released}/*.dll" /></ItemGroup>
            </Project>
            END
            cat > Program.cs <<'END'
            {Source}
            END
            dotnet build -o before --disable-build-servers >&2
            dotnet before/Shop.dll list

            mkdir after
            cp '{Path.GetDirectoryName(Paths.GatewayAssembly)}'/*.dll before/Shop.dll before/Shop.runtimeconfig.json after
            cp '{Path.ChangeExtension(Paths.GatewayAssembly, "deps.json")}' after/Shop.deps.json
            dotnet after/Shop.dll
            """);

        Assert.Equal($"{typeof(Routes).Assembly.GetName().Version} missing: [] True stored memory orders-snapshots rejected", output);
    }
}
