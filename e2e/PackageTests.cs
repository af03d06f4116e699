using System.IO.Compression;

namespace Quorate.EndToEnd;

/// <summary>The packages, as somebody outside the repository gets them.</summary>
[Trait("Category", "Extended")]
public sealed class PackageTests
{
    [TerminalFact]
    public async Task NewProject_compilesTheGuide_andRunsAClusterInMemory()
    {
        using var clone = new TempDirectory();
        var integrations = Terminal.BlocksBetween("docs/guides/dotnet.md", "## Connect", "## Client API", "csharp");

        // The blocks that are left out need an Aspire host or a test project.
        var blocks = integrations
            .Where(block => !block.Contains("Projects.") && !block.Contains("WebApplicationFactory"))
            .ToArray();
        var statements = blocks[1..].Select(block => block.Split("\nclass ")[0]);
        var classes = blocks.SelectMany(block => block.Split("\nclass ")[1..]).Select(rest => $"class {rest}\n");
        var said = await Terminal.RunAsync(gateway: null, script: $$"""
            CLONE={{clone.Path}}
            projects=$(cd '{{Paths.Repository}}'; find src -name '*.csproj' ! -path 'src/Cli/*' -printf '"%p"\n' | paste -sd,)
            echo '{"solution": {"path": "{{Paths.Repository}}Admin.sln", "projects": ['$projects']} }' > $CLONE/libraries.slnf
            dotnet pack $CLONE/libraries.slnf --no-build -c {{Paths.Configuration}} -o $CLONE/artifacts/packages --disable-build-servers >&2

            # The user's sources and packages are read, and stay as they are.
            export NUGET_FALLBACK_PACKAGES=$(dotnet nuget locals global-packages --list | cut -d' ' -f2-) NUGET_PACKAGES=$CLONE/restored
            echo '<configuration />' > nuget.config
            dotnet new web --name Shop --output . --no-restore >&2
            {{Terminal.Blocks("docs/guides/dotnet.md").Single().Replace("--name", "--configfile nuget.config --name").Replace("--version", "--no-restore --version")}}
            dotnet add package Quorate.Gateway --no-restore --version {{typeof(Routes).Assembly.GetName().Version!.ToString(3)}}
            cat > Program.cs <<'END'
            using Medallion.Threading;
            using Microsoft.AspNetCore.DataProtection;
            {{blocks[0].Replace("builder.", "var builder = Host.CreateApplicationBuilder();\nbuilder.")}}
            await using var services = new ServiceCollection().AddQuorateInMemory().AddQuorateLocks().BuildServiceProvider();
            IDistributedLock report = services.GetRequiredService<IDistributedLockProvider>().CreateLock("report");
            Console.WriteLine($"{report.TryAcquire() is not null} {report.TryAcquire() is not null}");
            var onlyCompiled = async (IDistributedLockProvider locks, QuorateClient client, string connection,
                string user, Func<CancellationToken, Task> SendInvoiceAsync) => { {{string.Concat(statements)}} };
            {{string.Concat(classes)}}
            abstract class Billing : BackgroundService;
            record Order(string Id);
            interface Payments
            {
                Task ChargeAsync(Order order, string key, CancellationToken cancellation);
                Task RefundAsync(Order order, CancellationToken cancellation);
            }
            END
            dotnet run --disable-build-servers
            """);

        Assert.EndsWith("True False", said);
        Assert.All(["Client", "Client.PostgreSql", "Client.Redis", "Contracts", "Extensions", "Aspire.Hosting"], name =>
        {
            using var package = ZipFile.OpenRead(Directory.GetFiles(Path.Combine(clone.Path, "artifacts/packages"), $"Quorate.{name}.?.*").Single());
            Assert.All(["README.md", $"lib/net8.0/Quorate.{name}.dll", $"lib/net10.0/Quorate.{name}.xml"], file => Assert.NotNull(package.GetEntry(file)));
            Assert.Contains("Apache-2.0</license>", new StreamReader(package.GetEntry($"Quorate.{name}.nuspec")!.Open()).ReadToEnd());
        });
    }
}
