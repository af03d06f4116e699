namespace Quorate.EndToEnd.Harness;

/// <summary>A headless Chromium, as the system has it; <c>CHROMIUM_PATH</c> names another.</summary>
public sealed class Chromium : IAsyncLifetime
{
    /// <summary>A name of somebody else that leads to this machine.</summary>
    internal const string ReboundHost = "rebound.test";

    private static readonly string[] Arguments =
    [
        "--no-sandbox", "--disable-gpu", "--disable-background-networking", "--disable-component-update", "--disable-sync", "--disable-quic",
        $"--host-resolver-rules=MAP {ReboundHost} 127.0.0.1",
    ];

    private static readonly string[] Places =
    [
        Environment.GetEnvironmentVariable("CHROMIUM_PATH") ?? "", "/usr/bin/chromium-headless-shell", "/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome",
    ];

    /// <summary>
    /// <c>QUORATE_TEST_LATENCY_MS</c> delays every message from a page to its circuit. That reproduces the failures of a test
    /// that continues before the server has processed a click or an input.
    /// </summary>
    private static readonly string? Latency = Environment.GetEnvironmentVariable("QUORATE_TEST_LATENCY_MS");

    private IPlaywright? _playwright;
    private IBrowser? _browser;

    /// <summary>Why browser tests cannot run here; null when they can, or when they must.</summary>
    internal static string? WhyMissing => LocalServer.WhySkipped("Chromium (or CHROMIUM_PATH)", Executable is not null, isServer: false);

    private static string? Executable => Places.FirstOrDefault(File.Exists);

    public async Task InitializeAsync()
    {
        if (WhyMissing is not null)
        {
            return;
        }

        SetDefaultExpectTimeout((float)Deadlines.Condition.TotalMilliseconds);
        _playwright = await Playwright.CreateAsync();
        _browser = await _playwright.Chromium.LaunchAsync(new BrowserTypeLaunchOptions
        {
            ExecutablePath = Executable ?? throw new InvalidOperationException("Chromium is required, but it is not installed."),
            Args = Arguments,
            Timeout = (float)Deadlines.ProcessStart.TotalMilliseconds,
        });
    }

    public async Task DisposeAsync()
    {
        if (_browser is not null)
        {
            await _browser.DisposeAsync();
        }

        _playwright?.Dispose();
    }

    /// <summary>Opens a page of the console in a profile of its own and waits until it is live.</summary>
    internal async Task<Tab> OpenAsync(Gateway gateway, string path, Look? look = null, string? asToken = null)
    {
        var tab = await OpenBlankAsync(gateway.Address, look);
        if ((asToken ?? gateway.Token) is { } token && !path.StartsWith(Routes.SignIn, StringComparison.Ordinal))
        {
            var requests = tab.Page.Context.APIRequest;
            await requests.PostAsync(Routes.SignIn, new APIRequestContextOptions { Form = requests.CreateFormData().Set("token", token) });
        }

        await tab.GoAsync(path);
        return tab;
    }

    /// <summary>Opens an empty tab in a profile of its own.</summary>
    /// <param name="address">What its paths belong to.</param>
    internal async Task<Tab> OpenBlankAsync(Uri address, Look? look = null)
    {
        look ??= Look.Light;
        var context = await _browser!.NewContextAsync(new BrowserNewContextOptions
        {
            BaseURL = address.ToString(),
            IgnoreHTTPSErrors = address.Scheme == Uri.UriSchemeHttps,
            ColorScheme = look.Scheme,
            ViewportSize = new ViewportSize { Width = look.Width, Height = look.Height },
            ReducedMotion = ReducedMotion.Reduce,
            TimezoneId = "UTC",
        });
        if (look.Language is { } language)
        {
            await context.AddCookiesAsync([new Cookie { Name = "quorate-language", Value = language, Url = address.ToString() }]);
        }

        if (!string.IsNullOrEmpty(Latency))
        {
            await context.AddInitScriptAsync($$"""
                const send = WebSocket.prototype.send;
                WebSocket.prototype.send = function (data) { setTimeout(() => send.call(this, data), {{int.Parse(Latency)}}); };
                """);
        }

        await context.AddInitScriptAsync(Tab.MarkFocusedDialogs);
        context.SetDefaultTimeout((float)Deadlines.Condition.TotalMilliseconds);
        return new Tab(context, await context.NewPageAsync());
    }
}
