using System.Text.Json;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>
/// Waves of failures in a running gateway, on the real clock. The older failures are 20 days or seconds old.
/// </summary>
[Trait("Category", "Slow")]
public sealed class RealWaveTests : IAsyncLifetime
{
    private readonly Receiver _receiver = new();
    private readonly HttpClient _http = new();
    private ClusterFixture _cluster = null!;

    private QuorateClient Client => new(_http);

    public async Task InitializeAsync()
    {
        _cluster = await ClusterFixture.StartAsync(
            "--Cluster:Embedded:Nodes=1",
            $"--Alerts:Channels=hook webhook {_receiver.Address}hook errorTexts=true\n"
            + $"chat chat {_receiver.Address}chat errorTexts=true\nplain webhook {_receiver.Address}plain");
        _http.BaseAddress = _cluster.Address;
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _receiver.Dispose();
        _http.Dispose();
    }

    [RedisFact]
    public async Task Jobs_ThatFailBesideOldOnes_AreSentWithTheirNumberAndTheirError()
    {
        await using var redis = await RedisServer.StartAsync();
        await FailAsync(redis, "old", 90, DateTimeOffset.UtcNow.AddDays(-20), "Disk full");
        await Client.PutSystemAsync("jobs", $"redis://{redis.Address}?payloads=open");
        var old = await SentAsync(ProblemKinds.JobsFailed, 1);
        Assert.EndsWith("has 90 failed jobs, the last 20 days ago.", old.Problem.Message);

        await FailAsync(redis, "new", 300, DateTimeOffset.UtcNow, "SMTP timeout");

        var wave = await SentAsync(ProblemKinds.JobsFailed, 2);
        Assert.EndsWith("has 390 failed jobs, after 300 new failures within 1 minute.", wave.Problem.Message);
        Assert.Equal([("SMTP timeout", 300)], wave.Errors!.Select(error => (error.Error, error.Count)));
        Assert.Null((await SentAsync(ProblemKinds.JobsFailed, 2, "/plain")).Errors);
        var alert = Assert.Single((await Client.GetIncidentAsync(wave.IncidentId!)).Alerts);
        Assert.Equal(("SMTP timeout", 300), (Assert.Single(alert.Errors!).Error, alert.Problem.Failures!.NewCount));
    }

    [RedisFact]
    public async Task Retries_ThatBeganBeforeAJobDied_HaveTheirOwnError()
    {
        const string Attempt = """
            for i = 1, 50 do
                local key = 'bull:mail:' .. i
                redis.call('HSET', key, 'name', 'send', 'opts', '{"attempts":100000}', 'timestamp', ARGV[1],
                    'processedOn', ARGV[1], 'failedReason', 'SMTP timeout')
                redis.call('HINCRBY', key, 'atm', 2)
                redis.call('ZADD', 'bull:mail:delayed', (ARGV[1] + 3600000) * 4096 + redis.call('HGET', key, 'atm'), i)
            end
            """;
        var began = DateTimeOffset.UtcNow.AddSeconds(-130).ToUnixTimeMilliseconds();
        await using var redis = await RedisServer.StartAsync();
        await redis.ExecuteAsync("EVAL", Attempt, 0, began);
        await FailAsync(redis, "dead", 1, DateTimeOffset.UtcNow, "Invalid address");
        await Client.PutSystemAsync("jobs", $"redis://{redis.Address}");
        var first = await SentAsync(ProblemKinds.JobsFailed, 1);
        await ErrorAsync("Invalid address", () => Task.CompletedTask);

        await ErrorAsync("SMTP timeout", () => redis.ExecuteAsync("EVAL", Attempt, 0, began));

        Task ErrorAsync(string error, Func<Task> act) => Eventually.HoldsAsync(async () =>
        {
            await act();
            await Client.ListSystemRowsAsync<SystemQueue>();
            return (await Client.GetIncidentAsync(first.IncidentId!)).Alerts[0].Errors?[0].Error == error;
        });
    }

    [Fact]
    public async Task DeadLettersAndFailedRuns_AfterEarlierOnes_AreSentAgain()
    {
        await Client.PutQueueAsync("mail", new(MaxDeliveries: 1));
        await Client.PutWorkflowAsync("orders", new([new("work")]));
        await FailBothAsync(1, "No stock.");
        var first = await SentAsync(ProblemKinds.RunsFailed, 1);
        Assert.Equal("work: No stock.", Assert.Single(first.Errors!).Error);
        await SentAsync(ProblemKinds.DeadLetters, 1);

        // A wave has this time to reach its pace.
        var settled = first.Problem.Failures!.LastAt.AddSeconds(Operations.Health.Recency.FailureSurge.Settling + 1);
        await Eventually.HoldsAsync(() => DateTimeOffset.UtcNow > settled);
        await FailBothAsync(40, "Card declined.");

        var runs = await SentAsync(ProblemKinds.RunsFailed, 2);
        Assert.Contains("new failures within 1 minute", runs.Problem.Message);
        Assert.Equal("work: Card declined.", Assert.Single(runs.Errors!).Error);
        var letters = await SentAsync(ProblemKinds.DeadLetters, 2);
        Assert.Equal("Queue 'mail' has 41 dead letters, after 40 new failures within 1 minute.", letters.Problem.Message);
        Assert.Contains(_receiver.Bodies("/chat"), body => body.Contains("Error of 1 run: work: No stock."));
        await SentAsync(ProblemKinds.RunsFailed, 1, "/plain");
        Assert.DoesNotContain("No stock", string.Concat(_receiver.Bodies("/plain")));
    }

    /// <summary>Writes the keys as BullMQ does, because no worker can fail a job in the past.</summary>
    private static Task FailAsync(RedisServer redis, string label, int count, DateTimeOffset at, string error)
    {
        const string Script = """
            redis.call('HSET', 'bull:mail:meta', 'version', 'bullmq:5.0.0')
            for i = 1, ARGV[2] do
                local id = ARGV[1] .. i
                redis.call('HSET', 'bull:mail:' .. id, 'name', 'send', 'finishedOn', ARGV[3], 'failedReason', ARGV[4])
                redis.call('ZADD', 'bull:mail:failed', ARGV[3], id)
            end
            """;
        return redis.ExecuteAsync("EVAL", Script, 0, label, count, at.ToUnixTimeMilliseconds(), error);
    }

    private async Task FailBothAsync(int count, string error)
    {
        var letter = new NewQueueMessage(JsonSerializer.SerializeToElement(1));
        await Client.EnqueueAsync("mail", [.. Enumerable.Repeat(letter, count)]);
        var taken = await Client.DequeueAsync("mail", new(Max: count));
        await Client.NackAsync("mail", new([.. taken.Messages.Select(message => message.Receipt)]));
        for (var run = 0; run < count; run++)
        {
            await Client.StartRunAsync("orders", new($"{count}-{run}"));
            var task = await Client.TakeTaskAsync("orders", new("worker", 600_000));
            await Client.FailTaskAsync("orders", new(task!.FencingToken, error, Retry: false));
        }
    }

    /// <summary>Waits for the given firing message of a rule. Listing the queues keeps the polls frequent.</summary>
    private async Task<AlertView> SentAsync(string rule, int number, string path = "/hook")
    {
        await Eventually.HoldsAsync(async () =>
        {
            await Client.ListSystemRowsAsync<SystemQueue>();
            return Sent().Count >= number;
        });
        return Sent()[number - 1];

        List<AlertView> Sent() =>
        [
            .. _receiver.Bodies(path).Select(body => JsonSerializer.Deserialize<AlertView>(body, ContractJson.Options)!)
                .Where(alert => alert.Rule == rule && alert.ResolvedAt is null),
        ];
    }
}
