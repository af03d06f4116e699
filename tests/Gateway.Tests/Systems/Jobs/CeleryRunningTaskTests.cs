using static Quorate.Gateway.Tests.Systems.WatchedCelery;

namespace Quorate.Gateway.Tests.Systems;

[Collection(GuardedFixture.Jobs)]
[Trait("Category", "Slow")]
public sealed class CeleryRunningTaskTests(GuardedFixture gateways)
{
    [JobLibraryFact(ScriptedJobDriver.Celery)]
    public async Task RunningTask_ShowsItsProgress_AndARunningRetryIsFailing()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var app = new CeleryApp(redis.Port, new { result_backend = $"redis://{redis.Address}/1", result_extended = true });
        app.Driver.IsHolding = true;
        await app.StartAsync("w", CeleryApp.Prefork, "--concurrency=2");
        var reporting = await app.SendAsync("hold progress");
        var retried = await app.SendAsync("hold retry", CeleryApp.Retried);
        await using var celery = await AddAsync(gateways, redis, "&results=1");

        await celery.RowAsync(Mail, jobs => jobs.Active == 2);

        await Eventually.HoldsAsync(async () => (await celery[Mail].GetAsync(reporting)).Details!.ContainsKey("state"));
        var details = (await celery[Mail].GetAsync(reporting)).Details!;
        Assert.Equal(("PROGRESS", """{"done": 3, "total": 10}"""), (details["state"], details["progress"]));
        await gateways.Time.UntilAsync(() =>
            celery.System.Watch.Picture.JobQueues.Values.SelectMany(queue => queue.Assessment.Queue.Retries?.Jobs ?? []).ToList()
                is [{ State: JobStates.Active, Attempts: 1, Error: "ValueError: the first attempt fails" } job] && job.Id == retried);
    }
}
