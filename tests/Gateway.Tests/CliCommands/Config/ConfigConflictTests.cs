using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Quorate.Gateway.Tests.CliCommands.Config;

/// <summary>Another user changes an object after <c>quorate config apply</c> has read it.</summary>
[Trait("Category", "Slow")]
public sealed class ConfigConflictTests
{
    [Fact]
    public async Task Apply_NeitherOverwritesNorDeletesTheOtherChange()
    {
        var rival = new Rival();
        await using var gateway = await ClusterFixture.StartAsync(
            services => services.AddSingleton<IStartupFilter>(rival), "--Auth:Mode=Tokens", "--nodes=1");
        using var folder = new TempDirectory();
        var path = Path.Combine(folder.Path, "in.yaml");

        // The first run creates the view, the second updates it, and the third deletes it.
        string[] files = ["views: { v: { prefixes: [a] } }", "views: { v: { prefixes: [b] } }", "views: {}"];
        foreach (var (round, file) in files.Index())
        {
            await File.WriteAllTextAsync(path, file);
            rival.Change = () => gateway.Api.PutAsync(Routes.SavedView("v"), $$"""{"prefixes":["other{{round}}"]}""");

            var outcome = await gateway.QuorateAsync($"config apply --prune '{path}'");

            Assert.NotEqual(0, outcome.Code);
            Assert.Contains("The view v has changed since it was read.", outcome.Errors);
            var stored = await gateway.Api.GetAsync(Routes.SavedView("v"));
            Assert.Equal($"other{round}", stored["prefixes"][0].GetString());
        }
    }

    /// <summary>Makes its change just before the gateway handles the next write.</summary>
    private sealed class Rival : IStartupFilter
    {
        public Func<Task>? Change { get; set; }

        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
        {
            app.Use(InterveneAsync);
            next(app);
        };

        private async Task InterveneAsync(HttpContext context, RequestDelegate next)
        {
            if (context.Request is { Method: "PUT" or "DELETE", QueryString.HasValue: false } && Change is { } change)
            {
                Change = null;
                await change();
            }

            await next(context);
        }
    }
}
