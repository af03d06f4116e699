using Quorate.Client;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>A Redis whose Celery both gateways watch, with exactly the ACL rules of the manual.</summary>
internal sealed class WatchedCelery(GuardedFixture gateways, Fronted system, string connection) : IAsyncDisposable
{
    public const string Mail = "celery:mail";

    private static readonly string[] Purposes = ["Monitor", "Actions on job queues", "watch-celery", "revoke-jobs"];

    public Fronted System => system;

    /// <summary>A client of the second gateway.</summary>
    public QuorateClient Other { get; } = gateways.At(gateways.Strict, gateways.Plain.Token!);

    public AttachedQueue this[string row] => new(gateways.Admin, system, row);

    public static Task<string> GrantAsync(RedisServer redis) =>
        redis.GrantAsync(DocumentedPermissions.Systems, Purposes);

    public static async Task<WatchedCelery> AddAsync(GuardedFixture gateways, RedisServer redis, string options = "")
    {
        var connection = $"redis://{await GrantAsync(redis)}?allow=watch-celery,retry-jobs,delete-jobs,revoke-jobs{options}";
        var system = await Fronted.AddAsync(gateways, connection);
        await Fronted.ReadByAsync(gateways, gateways.Strict, system.Name);
        return new(gateways, system, connection);
    }

    /// <summary>Writes a failed result as Celery does, without announcing it.</summary>
    /// <param name="members">The JSON members between the time and the id, each followed by a comma.</param>
    public static Task StoreFailureAsync(
        RedisServer redis, string id, string members, string at = "2026-01-01T00:00:00")
    {
        var result = $$"""
            {"status": "FAILURE", "result": {"exc_type": "KeyError", "exc_message": ["{{id}}"]},
                "traceback": "Traceback",
            "children": [], "date_done": "{{at}}", {{members}} "task_id": "{{id}}"}
            """;
        return redis.ExecuteAsync("SET", $"celery-task-meta-{id}", result, "EX", 3600);
    }

    public static string Extended(string args = "[1]", string queue = "mail") =>
        $$""" "name": "shop.send", "args": {{args}}, "kwargs": {}, "worker": "w@test", "retries": 0, "queue": "{{queue}}", """;

    /// <summary>Discards what both gateways have in memory, as their restart does.</summary>
    public async Task ReattachAsync()
    {
        await gateways.Admin.DeleteSystemAsync(system.Name);
        await gateways.Admin.PutSystemAsync(system.Name, connection);
        await Fronted.ReadByAsync(gateways, gateways.Plain, system.Name);
    }

    /// <summary>Waits for a row that has no caveat about an unfinished scan.</summary>
    public Task<SystemQueue> RowAsync(string name, Predicate<JobQueueView> holds) => UntilAsync(
        name, row => row.Caveats?.Contains(SystemCaveats.ScanningResults) != true && holds(row.Jobs!));

    /// <summary>Also advances the pauses of the scan.</summary>
    public async Task<SystemQueue> UntilAsync(string name, Predicate<SystemQueue> holds)
    {
        var found = system.RowAsync<SystemQueue>(name, row => row.State != SystemStates.Unknown && holds(row));
        await gateways.Time.UntilAsync(found);
        return await found;
    }

    public async Task<JobWorkers> WorkersAsync(Predicate<JobWorkers> holds)
    {
        JobWorkers? workers = null;
        await gateways.Time.UntilAsync(async () =>
        {
            workers = await gateways.Admin.ListJobWorkersAsync(system.Name);
            return holds(workers);
        });
        return workers!;
    }

    public async Task<SystemPreview> RevokeAsync(string id)
    {
        var request = new SystemActionRequest { Jobs = [id] };
        var preview = await this[Mail].PreviewAsync(SystemActions.RevokeJobs, request);
        Assert.Null(preview.Outcome);
        return await Other.ActOnSystemAsync(
            system.Name, SystemActions.RevokeJobs, Mail, request with { Preview = preview.Id }, "a test");
    }

    public ValueTask DisposeAsync() => system.DisposeAsync();
}
