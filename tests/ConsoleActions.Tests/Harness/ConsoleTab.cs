using System.Diagnostics;
using AngleSharp.Dom;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Forms;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Quorate.Dashboard;
using Quorate.Dashboard.Components;
using Quorate.Dashboard.Components.Controls;
using Quorate.Dashboard.Components.Layout;

namespace Quorate.ConsoleActions.Tests.Harness;

/// <summary>
/// The whole console in bunit: router, frame, live feed and client, connected to a real gateway. Nothing here renders a
/// component. A page that does not render its own change therefore fails the test.
/// </summary>
internal sealed class ConsoleTab : IAsyncDisposable
{
    private static readonly TimeSpan Recheck = TimeSpan.FromMilliseconds(100);

    private readonly BunitContext _context = new();
    private readonly IRenderedComponent<Root> _root;

    public ConsoleTab(ClusterFixture gateway, string? token, string address)
    {
        var served = gateway.Service<IOptions<DashboardOptions>>().Value;
        _context.JSInterop.Mode = JSRuntimeMode.Loose;
        _context.JSInterop.SetupModule("./_content/Quorate.Dashboard/dashboard.js").Mode = JSRuntimeMode.Loose;
        _context.Services.AddLogging().AddSingleton(TimeProvider.System).AddGatewayConnections().AddCircuitState();
        _context.Services.Configure<DashboardOptions>(options =>
        {
            options.GatewayUrl = served.GatewayUrl;
            options.AccessToken = _ => token;
            options.Regions = served.Regions;
            options.TokenDirectory = served.TokenDirectory;
            options.HasPasswords = served.HasPasswords;
        });

        // bunit writes and parses the whole page after each render. Styles and icons would be most of it.
        _context.ComponentFactories.AddStub<ThemeStyles>().AddStub<Icon>();
        _context.SetRendererInfo(new RendererInfo("Server", isInteractive: true));
        Navigation.NavigateTo(address);
        _root = _context.Render<Root>(root => root.Add(each => each.Language, "en"));
    }

    public NavigationManager Navigation => _context.Services.GetRequiredService<NavigationManager>();

    public ValueTask DisposeAsync() => _context.DisposeAsync();

    /// <summary>Call this within <see cref="Until"/>.</summary>
    public IReadOnlyList<IElement> Query(string selector) => _root.FindAll(selector);

    /// <summary>Searches the page without parsing it. Call this within <see cref="Until"/>.</summary>
    public bool HasMarkup(string part) => _root.Markup.Contains(part, StringComparison.Ordinal);

    public void Upload(string name, string content) =>
        _root.FindComponent<InputFile>().UploadFiles(InputFileContent.CreateFromText(content, name));

    /// <summary>
    /// Repeats a step until it returns true. Each attempt is one turn of the renderer, because live data can replace an
    /// element between finding and clicking it.
    /// </summary>
    public void Until(string what, Func<bool> step)
    {
        var began = Stopwatch.GetTimestamp();
        while (!OnRenderer(step))
        {
            var crash = _context.Renderer.UnhandledException;
            if (crash.Wait(Recheck))
            {
                throw new InvalidOperationException("A component has thrown an exception.", crash.Result);
            }

            if (Stopwatch.GetElapsedTime(began) > Eventually.Deadline)
            {
                Assert.Fail($"Waited in vain {what}.\n{OnRenderer(Describe)}");
            }
        }
    }

    private T OnRenderer<T>(Func<T> read) => _context.Renderer.Dispatcher.InvokeAsync(read).GetAwaiter().GetResult();

    private string Describe()
    {
        const string Parts = "[data-testid$='-error'], .mud-dialog, .mud-snackbar, main";
        var texts = Query(Parts)
            .Select(part => part.TextContent.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        var ids = Query("main [data-testid], .mud-dialog [data-testid]")
            .Select(each => each.GetAttribute("data-testid"));
        var lines = texts.Select(words => string.Join(' ', words));
        return string.Join('\n', [Navigation.Uri, .. lines, string.Join(' ', ids.Distinct())]);
    }
}
