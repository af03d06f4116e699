using System.Net;
using System.Net.Http.Json;

namespace Quorate.Gateway.Tests.Access;

/// <summary>Keeps cookies and follows redirects. Its cookies apply to every port of the host.</summary>
internal sealed class TestBrowser : IDisposable
{
    private readonly CookieContainer _cookies = new();
    private readonly HttpClient _http;

    public TestBrowser() => _http = new(new HttpClientHandler { CookieContainer = _cookies, AllowAutoRedirect = false });

    public int LargestHeaderBytes { get; private set; }

    public string Session
    {
        get => _cookies.GetAllCookies()["quorate"]!.Value;
        init => _cookies.Add(new Cookie("quorate", value, "/", "127.0.0.1"));
    }

    public TestBrowser Copy() => new() { Session = Session };

    public async Task<HttpResponseMessage> SendAsync(Uri address, KeyValuePair<string, string>[]? form = null)
    {
        var sending = form is null ? _http.GetAsync(address) : _http.PostAsync(address, new FormUrlEncodedContent(form));
        var response = await sending;
        var lines = response.Headers.SelectMany(header => header.Value.Select(value => $"{header.Key}: {value}\r\n"));
        LargestHeaderBytes = Math.Max(LargestHeaderBytes, lines.Sum(line => line.Length));
        return response.Headers.Location is { } next ? await SendAsync(new(address, next)) : response;
    }

    /// <returns>The address of the redirect.</returns>
    public async Task<string> PostAsync(ClusterFixture gateway, string path, params KeyValuePair<string, string>[] form)
    {
        using var response = await _http.PostAsync(new Uri(gateway.Address, path), new FormUrlEncodedContent(form));
        return response.Headers.Location!.OriginalString;
    }

    public async Task<HttpStatusCode> StatusAsync(ClusterFixture gateway) =>
        (await SendAsync(new(gateway.Address, Routes.Identity))).StatusCode;

    public async Task<IReadOnlyList<string>> RolesAsync(ClusterFixture gateway)
    {
        var address = new Uri(gateway.Address, Routes.Identity);
        return (await _http.GetFromJsonAsync<IdentityView>(address, ContractJson.Options))!.Roles;
    }

    public void Dispose() => _http.Dispose();
}
