using System.Reflection;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Plays scenarios of other test classes, and sends their requests for a system to two gateways in turn.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class AnyGatewayTests(GuardedFixture gateways)
{
    private static readonly (Type Class, string Method)[] Scenarios =
    [
        (typeof(KafkaOffsetTests), nameof(KafkaOffsetTests.Reset_SkipsOnlyWhatItsPreviewCounted_AndCanBeUndone)),
        (typeof(KafkaOffsetTests), nameof(KafkaOffsetTests.Undo_AfterSeveralChanges_RestoresEachEarlierState)),
        (typeof(KafkaCommitTests), nameof(KafkaCommitTests.Commit_ThatHasVanishedOrMovedBack_IsReportedUntilTheNextAck)),
        (typeof(RedisStreamActionTests), nameof(RedisStreamActionTests.Reset_SkipsOnlyWhatItsPreviewCounted_AndCanBeUndone)),
        (typeof(RedisStreamActionTests), nameof(RedisStreamActionTests.Replay_NamesTheGroupsThatLoseEntries_AndCanCopy)),
        (typeof(AnyGatewayTests), nameof(JobOperation_IsReportedByEveryGateway)),
    ];

    [RedisFact]
    [Trait("Category", "Slow")]
    public async Task Scenarios_SentToTwoGatewaysInTurn_Pass_WithAndWithoutSignIn()
    {
        var open = new GuardedFixture { Mode = "None" };
        await open.InitializeAsync();
        try
        {
            await Task.WhenAll(PlayAllAsync(gateways), PlayAllAsync(open));
        }
        finally
        {
            await open.DisposeAsync();
        }
    }

    [RedisFact]
    public async Task JobOperation_IsReportedByEveryGateway()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SADD queues mail");
        await redis.ExecuteAsync("RPUSH", "queue:mail", """{"class":"Mail","args":[],"jid":"1","queue":"mail"}""");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?allow=delete-jobs");
        var request = new SystemActionRequest { State = JobStates.Ready, All = true };
        var preview = await gateways.Admin.PreviewSystemActionAsync(system.Name, SystemActions.DeleteJobs, "sidekiq:mail", request);

        var done = await gateways.Admin.ActOnSystemAsync(
            system.Name, SystemActions.DeleteJobs, "sidekiq:mail", request with { Preview = preview.Id }, "a test");

        foreach (var client in new[] { gateways.Plain, gateways.Strict }.Select(each => gateways.At(each, gateways.Plain.Token!)))
        {
            Assert.Equal(done.Operation!.Id, Assert.Single((await client.ListJobOperationsAsync(system.Name)).Items).Id);
            await Eventually.HoldsAsync(async () =>
                await client.GetJobOperationAsync(system.Name, done.Operation.Id) is { State: JobOperation.Done, Changed: 1 });
        }
    }

    private static async Task PlayAllAsync(GuardedFixture pair)
    {
        var alternated = pair.Alternates;
        pair.Alternates = true;
        try
        {
            foreach (var (type, method) in Scenarios)
            {
                await PlayAsync(Activator.CreateInstance(type, pair)!, type.GetMethod(method)!);
            }
        }
        finally
        {
            pair.Alternates = alternated;
        }
    }

    private static async Task PlayAsync(object test, MethodInfo scenario)
    {
        await ((test as IAsyncLifetime)?.InitializeAsync() ?? Task.CompletedTask);
        try
        {
            await (Task)scenario.Invoke(test, null)!;
        }
        finally
        {
            await ((test as IAsyncLifetime)?.DisposeAsync() ?? Task.CompletedTask);
        }
    }
}
