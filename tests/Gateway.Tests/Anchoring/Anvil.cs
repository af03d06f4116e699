using System.Net.Http.Json;
using System.Text.Json;

namespace Quorate.Gateway.Tests.Anchoring;

/// <summary>A real EVM chain on loopback. It mines each transaction immediately, unless a test turns that off.</summary>
internal sealed class Anvil(int port) : LocalServer("anvil", port, ["--host", "127.0.0.1", "--port", $"{port}", "--cache-path", "cache", "--quiet"])
{
    public const int ChainId = 31337;

    public Anvil()
        : this(FreePort.Next())
    {
    }

    public string Url => $"http://{Address}";

    public Task FundAsync(string account) => CallAsync("anvil_setBalance", account, "0xDE0B6B3A7640000");

    public async Task<JsonElement> CallAsync(string method, params object[] parameters)
    {
        using var http = new HttpClient();
        using var response = await http.PostAsJsonAsync(Url, new { jsonrpc = "2.0", id = 1, method, @params = parameters });
        var reply = await response.Content.ReadFromJsonAsync<JsonElement>();
        Assert.True(reply.TryGetProperty("result", out var result), $"{method}: {reply}");
        return result;
    }
}
