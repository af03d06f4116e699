using System.Text;
using System.Text.Json;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>One job queue of a Redis that is attached with exactly the ACL rules of the manual.</summary>
internal sealed class AttachedQueue(QuorateClient client, Fronted system, string name) : IAsyncDisposable
{
    public const string Allow = "allow=retry-jobs,run-jobs,delete-jobs,pause-queue,resume-queue,publish,replay,release-lock";

    public Fronted System => system;

    public static async Task<AttachedQueue> AddAsync(GuardedFixture gateways, string name, RedisServer[] servers, string options = "")
    {
        var address = "";
        foreach (var server in servers)
        {
            address = await server.GrantAsync(
                DocumentedPermissions.Systems, "Monitor", "Monitor a cluster", "Count the workers of BullMQ and Bull", "Actions on job queues");
        }

        return new(gateways.Admin, await Fronted.AddAsync(gateways, $"redis://{address}?{Allow}{options}"), name);
    }

    public Task<SystemQueue> RowAsync(Predicate<JobQueueView> holds) =>
        system.RowAsync<SystemQueue>(name, row => row is { State: not SystemStates.Unknown, Jobs: { } jobs } && holds(jobs));

    /// <summary>Waits until the library reports the expected counts, and the row has exactly those.</summary>
    public async Task<SystemQueue> AgreeAsync(JobDriver library, Predicate<JobCounts> expected)
    {
        for (var end = DateTime.UtcNow + (Eventually.Deadline * 2); ; await Task.Delay(100))
        {
            var (own, row) = (await library.CountAsync(), await RowAsync(_ => true));
            var shown = new JobCounts(row.Jobs!.Ready, row.Jobs.Delayed, row.Jobs.Active, row.Jobs.Failed, row.Jobs.IsPaused, row.Jobs.Workers);
            if (own == shown && expected(own))
            {
                return row;
            }

            Assert.True(DateTime.UtcNow < end, $"The library reports {own}, and the row has {shown}. Runs: {string.Join(", ", library.Runs)}");
            system.Watch.Refresh();
        }
    }

    public Task<JobPage> ListAsync(string state, string? text = null, string? errorGroup = null, int? limit = null, string? cursor = null) =>
        client.ListJobsAsync(system.Name, name, state, text, errorGroup, limit, cursor);

    public Task<JobPage> ListSinceAsync(DateTimeOffset time) =>
        client.ListJobsFailedSinceAsync(system.Name, name, time);

    public Task<JobView> GetAsync(string id) => client.GetJobAsync(system.Name, name, id);

    public async Task<JobFailures> FailuresAsync()
    {
        JobFailures failures;
        do
        {
            failures = await client.GetJobFailuresAsync(system.Name, name);
        }
        while (!failures.IsComplete);
        return failures;
    }

    public Task<SystemPreview> PreviewAsync(string action, SystemActionRequest request) => client.PreviewSystemActionAsync(system.Name, action, name, request);

    public async Task<List<JobView>> ExportAsync(SystemActionRequest request, SystemPreview preview)
    {
        using var file = new MemoryStream();
        await client.ExportJobsAsync(system.Name, name, request with { Preview = preview.Id }, file);
        var lines = Encoding.UTF8.GetString(file.ToArray()).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return [.. lines.Select(line => JsonSerializer.Deserialize<JobView>(line, ContractJson.Options)!)];
    }

    public Task<string> RefusalAsync(string action, SystemActionRequest? request = null, string code = ErrorCodes.ActionRefused) =>
        system.PreviewFailsAsync(code, action, name, request);

    public async Task ChangeOneAsync(string action, string id) => Assert.Equal(1, (await ActAsync(action, new() { Jobs = [id] }))!.Changed);

    /// <returns>The operation after it has ended; null for an action on the queue.</returns>
    public async Task<JobOperation?> ActAsync(string action, SystemActionRequest? request = null, SystemPreview? preview = null)
    {
        preview ??= await PreviewAsync(action, request ?? new());
        var operation = (await client.ActOnSystemAsync(system.Name, action, name, (request ?? new()) with { Preview = preview.Id }, "a test")).Operation;
        while (operation is { State: JobOperation.Running })
        {
            await Task.Delay(100);
            operation = await client.GetJobOperationAsync(system.Name, operation.Id);
        }

        Assert.Null(operation?.Error);
        return operation;
    }

    public ValueTask DisposeAsync() => system.DisposeAsync();
}
