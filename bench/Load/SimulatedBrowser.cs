using System.Net;
using Quorate.Bench.Peers;
using Quorate.Contracts;

namespace Quorate.Bench.Load;

/// <summary>A signed-in session of the console, with its <see cref="SimulatedTab"/>s.</summary>
internal sealed class SimulatedBrowser : IAsyncDisposable
{
    private readonly CookieContainer _cookies = new();
    private readonly HttpClient _http;

    private SimulatedBrowser(Uri address) => _http = new HttpClient(new SocketsHttpHandler { CookieContainer = _cookies }) { BaseAddress = address };

    public List<SimulatedTab> Tabs { get; } = [];

    public static async Task<SimulatedBrowser> SignInAsync(GatewayProcess gateway, CancellationToken cancel)
    {
        var browser = new SimulatedBrowser(gateway.Address);
        await browser.PostAsync(Routes.SignIn, "token", gateway.Token!, cancel);
        return browser;
    }

    /// <summary>Opens tabs on the overview, four at a time, and waits until each shows its rows.</summary>
    public async Task OpenAsync(int count, CancellationToken cancel)
    {
        SimulatedTab[] tabs = [.. Enumerable.Range(0, count).Select(_ => new SimulatedTab(_http.BaseAddress!, _cookies))];
        Tabs.AddRange(tabs);
        await Parallel.ForEachAsync(tabs, new ParallelOptions { MaxDegreeOfParallelism = 4, CancellationToken = cancel }, async (tab, stop) =>
            await tab.OpenAsync(await _http.GetStringAsync(_http.BaseAddress, stop), stop));
    }

    /// <summary>Ends the circuits, as leaving a page does. The gateway would keep those of lost connections for 3 minutes.</summary>
    public async Task CloseAsync(CancellationToken cancel)
    {
        foreach (var tab in Tabs)
        {
            await PostAsync("/_blazor/disconnect", "circuitId", tab.Circuit!, cancel);
            await tab.DisposeAsync();
        }

        Tabs.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Tabs.Select(tab => tab.DisposeAsync().AsTask()));
        _http.Dispose();
    }

    private async Task PostAsync(string path, string field, string value, CancellationToken cancel)
    {
        using var form = new FormUrlEncodedContent([new(field, value)]);
        using var response = await _http.PostAsync(new Uri(path, UriKind.Relative), form, cancel);
        response.EnsureSuccessStatusCode();
    }
}
