using System.Net;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Processes;

/// <summary>A process with little memory fills up, and neither dies of it nor fails to start again.</summary>
[Collection(Alone.Name)]
[Trait("Category", "Extended")]
public sealed class SmallHeapTests
{
    private const long Heap = 400 << 20;
    private const int Large = 1_000_000;

    [LinuxFact(Needs.Shell)]
    public async Task Cluster_FilledUntilItRefuses_StartsAgainWithEverythingAndTakesWritesOnceSomethingIsDeleted()
    {
        var gateway = await AllInOneProcess.StartAsync(heapBytes: Heap);
        try
        {
            var body = $$"""{"value":"{{new string('x', Large)}}"}""";
            var written = await FillAsync(gateway, body);

            gateway = await gateway.RestartAsync();

            using var api = new ApiClient(gateway.Address, waitsForQuorum: true);
            for (var i = 0; i < written; i++)
            {
                Assert.InRange((await api.GetAsync(Routes.Key($"k{i}"))).Ok().Text.Length, Large, 2 * Large);
            }

            (await api.PutAsync(Routes.Key("new"), body)).Problem(HttpStatusCode.InsufficientStorage, ErrorCodes.QuotaExceeded);
            (await api.DeleteAsync(Routes.Key("k0"))).Ok();
            (await api.PutAsync(Routes.Key("new"), body)).Ok();
        }
        finally
        {
            await gateway.DisposeAsync();
        }
    }

    private static async Task<int> FillAsync(AllInOneProcess gateway, string body)
    {
        using var api = new ApiClient(gateway.Address);
        var written = 0;
        while (true)
        {
            var answer = await api.PutAsync(Routes.Key($"k{written}"), body);
            switch (answer.Status)
            {
                case HttpStatusCode.OK:
                    written++;
                    break;
                case HttpStatusCode.TooManyRequests or HttpStatusCode.ServiceUnavailable:
                    await Task.Delay(answer.Headers.RetryAfter!.Delta!.Value);
                    break;
                default:
                    answer.Problem(HttpStatusCode.InsufficientStorage, ErrorCodes.QuotaExceeded);
                    Assert.InRange(written, 10, 100);
                    return written;
            }
        }
    }
}
