using System.Collections.Concurrent;
using System.Globalization;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Quorate.Bench.Peers;
using Quorate.Contracts;

namespace Quorate.Bench.Measure;

/// <summary>
/// Memory of a system that is sent bodies of 1 MB: at rest, then by a few clients, as many as it carries without refusing much, then by
/// ten times as many. A client sends its next request when the one before is answered, however it was answered, and never waits as
/// <c>Retry-After</c> asks it to.
/// </summary>
internal sealed class Flood(IReadOnlyList<PeerProcess> processes, Uri gateway)
{
    public const int FewClients = 12;
    public const int ManyClients = 10 * FewClients;

    /// <summary>The stages with load.</summary>
    public const int Stages = 3;

    /// <summary>Overwritten again and again, so that the state stays small.</summary>
    private const int Keys = 4;
    private const int BodyBytes = 1_000_000;
    private const string Accepted = "200";
    private const string Refused = "429";
    private static readonly TimeSpan Sample = TimeSpan.FromMilliseconds(250);
    private static readonly byte[] Body = Encoding.UTF8.GetBytes($$"""{"value":"{{new string('x', BodyBytes)}}"}""");

    public async Task<IReadOnlyList<FloodStage>> MeasureAsync(TimeSpan duration, CancellationToken cancel)
    {
        var stages = new List<FloodStage> { new("at rest", 0, 0, 0, "none", Resident(), Resident()) };
        stages.Add(await StageAsync("1x", FewClients, chunked: false, duration, cancel));
        stages.Add(await StageAsync("10x", ManyClients, chunked: false, duration, cancel));
        stages.Add(await StageAsync("10x, chunked", ManyClients, chunked: true, duration, cancel));
        return stages;
    }

    private async Task<FloodStage> StageAsync(string name, int clients, bool chunked, TimeSpan duration, CancellationToken cancel)
    {
        using var http = new HttpClient(new SocketsHttpHandler { MaxConnectionsPerServer = clients }) { BaseAddress = gateway };
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        end.CancelAfter(duration);
        var counts = new ConcurrentDictionary<string, int>();
        var work = Enumerable.Range(0, clients).Select(number => Task.Run(() => SendAsync(http, number, chunked, counts, end.Token), cancel)).ToArray();
        var (first, peak) = (0.0, 0.0);
        for (var i = 0; !end.IsCancellationRequested; i++)
        {
            await Task.Delay(Sample, cancel);
            var resident = Resident();
            first = i * Sample < duration / 2 ? Math.Max(first, resident) : first;
            peak = Math.Max(peak, resident);
        }

        await Task.WhenAll(work);
        var accepted = counts.GetValueOrDefault(Accepted) / duration.TotalSeconds;
        var refused = counts.GetValueOrDefault(Refused) / duration.TotalSeconds;
        var others = counts.Where(each => each.Key is not (Accepted or Refused)).OrderByDescending(each => each.Value)
            .Select(each => $"{each.Value} × {each.Key}").DefaultIfEmpty("none");
        return new FloodStage(name, clients, accepted, refused, string.Join("; ", others), first, peak);
    }

    private static async Task SendAsync(
        HttpClient http, int number, bool chunked, ConcurrentDictionary<string, int> counts, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            using var request = new HttpRequestMessage(HttpMethod.Put, Routes.Key($"flood-{number % Keys}"))
            {
                Content = new ByteArrayContent(Body) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } },
            };
            request.Headers.TransferEncodingChunked = chunked;
            counts.AddOrUpdate(await OutcomeOfAsync(http, request), 1, (_, count) => count + 1);
        }
    }

    /// <summary>The status, with the error code if it is unexpected, or the exception if there is no response.</summary>
    private static async Task<string> OutcomeOfAsync(HttpClient http, HttpRequestMessage request)
    {
        try
        {
            using var response = await http.SendAsync(request, CancellationToken.None);
            var status = response.StatusCode.ToString("D");
            if (status is Accepted or Refused || response.Content.Headers.ContentType?.MediaType != "application/problem+json")
            {
                return status;
            }

            var problem = JsonElement.Parse(await response.Content.ReadAsStringAsync());
            return $"{status} {problem.GetProperty("code")} ({problem.GetProperty("detail")})";
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            var cause = error.GetBaseException();
            return $"{cause.GetType().Name} ({cause.Message})";
        }
    }

    private double Resident() => processes.Sum(process => double.Parse(
        File.ReadLines($"/proc/{process.Id}/status").Single(line => line.StartsWith("VmRSS:", StringComparison.Ordinal)).Split(' ', StringSplitOptions.RemoveEmptyEntries)[1],
        CultureInfo.InvariantCulture) * 1024 / 1e6);
}

/// <param name="Other">The number of each outcome that was neither success nor 429.</param>
/// <param name="FirstHalfMb">Most resident memory of all processes in the first half of the stage, megabytes of 10^6 bytes.</param>
/// <param name="PeakMb">The same over the whole stage: memory that goes on growing shows as the difference.</param>
internal sealed record FloodStage(string Name, int Clients, double Accepted, double Refused, string Other, double FirstHalfMb, double PeakMb);
