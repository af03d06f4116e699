using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Processes;

/// <summary>The gateway with its three nodes as a process of its own, sent more large bodies than it can carry, by clients that do not wait.</summary>
[Collection(Alone.Name)]
[Trait("Category", "Extended")]
public sealed class FloodTests
{
    private const int Clients = 96;
    private const int Large = 1_000_000;
    private static readonly TimeSpan Flood = TimeSpan.FromSeconds(6);

    /// <summary>
    /// What the process may take: three logs of 128 MiB, three histories and a mirror's of 32 MiB each, 64 MiB of bodies and of encoded
    /// writes, come to 700 MiB; as much again for the garbage between two collections, and 200 MiB for the process itself.
    /// Without the bounds it takes several gigabytes within these seconds.
    /// </summary>
    private const long MaxResidentBytes = 1_600L << 20;

    private readonly TaskCompletionSource _accepted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _refused = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [LinuxTheory(Needs.Shell)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Put_LargeBodiesFasterThanTheyCanBeCarried_IsRefusedWithMemoryInBounds(bool chunked)
    {
        await using var gateway = await AllInOneProcess.StartAsync();
        using var http = new HttpClient(new SocketsHttpHandler { MaxConnectionsPerServer = Clients + 2 }) { BaseAddress = gateway.Address };
        using var api = new ApiClient(gateway.Address, waitsForQuorum: true);
        var token = (await api.PostAsync($"{Routes.Lock("held")}/acquire", """{"owner":"w","ttlMs":600000}""")).Ok()["fencingToken"].GetInt64();
        using var end = new CancellationTokenSource(Eventually.Deadline);
        var renewing = HoldAsync(http, token, end.Token);
        var flood = Task.WhenAll(Enumerable.Range(0, Clients).Select(number => Task.Run(() => FloodAsync(http, $"k{number}", chunked, end.Token))));

        // On a slow machine the flood lasts longer, until the gateway has both accepted and rejected a write.
        await Task.WhenAny(flood, Task.WhenAll(Task.Delay(Flood), _accepted.Task, _refused.Task));
        await end.CancelAsync();
        var clients = await flood;

        Assert.True(clients.Sum(client => client.Refused) > 0, "nothing was refused");
        Assert.True(await renewing > 0, "the lock was never renewed");
        Assert.True(clients.Sum(client => client.Version) > 0, "nothing was accepted");
        Assert.InRange(gateway.PeakResidentBytes, 0, MaxResidentBytes);
        foreach (var client in clients)
        {
            // Nobody else writes the key: it has been written as often as that was acknowledged, or once more where the answer was lost.
            Assert.InRange(await VersionAsync(http, client.Key), client.Version, client.Version + client.Unknown);
        }
    }

    /// <summary>Holds a lock all the while, and until it has been renewed: a renewal waits its turn behind the large writes that were taken before it, and how long is up to the disk.</summary>
    /// <returns>How often it was renewed. None of it was refused as too much, and the lock was not lost.</returns>
    private static async Task<int> HoldAsync(HttpClient http, long token, CancellationToken end)
    {
        var renewed = 0;
        while (!end.IsCancellationRequested || renewed == 0)
        {
            using var answer = await http.PostAsync(
                new Uri($"{Routes.Lock("held")}/renew", UriKind.Relative), ApiClient.Json($$"""{"owner":"w","fencingToken":{{token}}}"""), CancellationToken.None);
            Assert.True(answer.StatusCode is HttpStatusCode.OK or HttpStatusCode.ServiceUnavailable, $"a renewal was answered with {answer.StatusCode}");
            renewed += answer.IsSuccessStatusCode ? 1 : 0;
        }

        return renewed;
    }

    private async Task<Outcome> FloodAsync(HttpClient http, string key, bool chunked, CancellationToken end)
    {
        var body = Encoding.UTF8.GetBytes($$"""{"value":"{{new string('x', Large)}}"}""");
        var (version, refused, unknown) = (0L, 0, 0);
        while (!end.IsCancellationRequested)
        {
            using var request = new HttpRequestMessage(HttpMethod.Put, Routes.Key(key))
            {
                Content = new ByteArrayContent(body) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } },
            };
            request.Headers.TransferEncodingChunked = chunked;
            using var response = await http.SendAsync(request, CancellationToken.None);
            switch (response.StatusCode)
            {
                case HttpStatusCode.OK:
                    version++;
                    _accepted.TrySetResult();
                    break;
                case HttpStatusCode.TooManyRequests:
                    refused++;
                    _refused.TrySetResult();
                    Assert.True(response.Headers.RetryAfter?.Delta > TimeSpan.Zero);
                    Assert.Contains($"\"{ErrorCodes.Overloaded}\"", await response.Content.ReadAsStringAsync(CancellationToken.None), StringComparison.Ordinal);
                    break;
                default:
                    Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
                    unknown++;
                    break;
            }
        }

        return new Outcome(key, version, refused, unknown);
    }

    private static async Task<long> VersionAsync(HttpClient http, string key)
    {
        var version = 0L;
        await Eventually.HoldsAsync(async () =>
        {
            using var response = await http.GetAsync(new Uri(Routes.Key(key), UriKind.Relative));
            if (response.StatusCode == HttpStatusCode.NotFound)
            {
                return true;
            }

            version = response.IsSuccessStatusCode ? JsonElement.Parse(await response.Content.ReadAsStringAsync()).GetProperty("version").GetInt64() : 0;
            return response.IsSuccessStatusCode;
        });
        return version;
    }

    /// <param name="Version">Writes that were acknowledged.</param>
    /// <param name="Unknown">Writes of which nobody knows: no quorum answered in time.</param>
    private sealed record Outcome(string Key, long Version, int Refused, int Unknown);
}
