using System.Diagnostics;
using Npgsql;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Client;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>Steps of workflows per second, beside the least that an engine on PostgreSQL does for a step.</summary>
internal static class WorkflowPart
{
    public const string Title = "Workflow steps";

    private const int Steps = 10;
    private const string Schema = "create table steps (id bigserial primary key, step int, status text default 'ready'); create index on steps (id) where status = 'ready'";
    private const string Take = "update steps set status = 'running' where id = (select id from steps where status = 'ready' order by id limit 1 for update skip locked) returning id";
    private const string Complete = "with done as (update steps set status = 'completed' where id = $1 returning step) insert into steps (step) select step + 1 from done where step < 10";

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        if (!LocalPostgres.IsInstalled)
        {
            return new Section(Title, [], ["Not measured: PostgreSQL is not installed."]);
        }

        await using var postgres = new LocalPostgres(fsync: true);
        await postgres.StartAsync();
        await using var database = NpgsqlDataSource.Create(postgres.Connection() + ";Max Auto Prepare=10");
        await SqlAsync(Schema);

        var rows = new List<Comparison>();
        foreach (var (name, nodes) in ((string, string)[])[("single node", "1"), ("all in one", "3")])
        {
            await using var gateway = new AllInOne(workspace, $"-steps-{nodes}", "--Cluster:Embedded:Nodes", nodes);
            await gateway.StartAsync(cancel);
            using var http = new HttpClient { BaseAddress = gateway.Gateway.Address };
            var client = new QuorateClient(http);
            await client.PutWorkflowAsync("w", new([.. Enumerable.Range(1, Steps).Select(step => new StepDefinition($"{step}", step == 1 ? [] : [$"{step - 1}"]))], KeepMs: 1000), cancellation: cancel);
            await RateAsync(OursAsync, 64, seconds: 20);
            foreach (var workers in (int[])[64, 1])
            {
                List<double> theirs = [], ours = [];
                for (var round = 0; round < options.Rounds; round++)
                {
                    await SqlAsync("vacuum analyze steps");
                    theirs.Add(await RateAsync(TheirsAsync, workers, options.Seconds));
                    ours.Add(await RateAsync(OursAsync, workers, options.Seconds));
                }

                rows.Add(new($"Steps, {workers} at a time", name, "steps/s", Figures.Median(theirs), Figures.Median(ours), LowerIsBetter: false, null) { Peer = "PostgreSQL" });
            }

            async Task<bool> OursAsync()
            {
                var task = await client.TakeTaskAsync("w", new("worker"), cancel);
                await (task is null ? client.StartRunAsync("w", new(), cancellation: cancel) : client.CompleteTaskAsync("w", new(task.FencingToken), cancel));
                return task is not null;
            }
        }

        return new Section(Title, rows, [
            $"Runs of {Steps} steps in sequence, through the .NET clients of both; a worker that finds no task starts a run. A step is taken, then completed: two durable writes. "
            + $"PostgreSQL (one server, fsync {await SqlAsync("show fsync")}) has a bare table with SKIP LOCKED, without leases, history or an engine before it."]);

        async Task<bool> TheirsAsync()
        {
            var id = await SqlAsync(Take);
            await (id is null ? SqlAsync("insert into steps (step) values (1)") : SqlAsync(Complete, id));
            return id is not null;
        }

        async Task<object?> SqlAsync(string sql, params object[] values)
        {
            await using var command = database.CreateCommand(sql);
            Array.ForEach(values, value => command.Parameters.AddWithValue(value));
            return await command.ExecuteScalarAsync(cancel);
        }
    }

    private static async Task<double> RateAsync(Func<Task<bool>> turn, int workers, double seconds)
    {
        var (clock, steps) = (Stopwatch.StartNew(), 0);
        await Task.WhenAll(Enumerable.Range(0, workers).Select(async _ =>
        {
            while (clock.Elapsed.TotalSeconds < seconds)
            {
                Interlocked.Add(ref steps, await turn() ? 1 : 0);
            }
        }));
        return steps / clock.Elapsed.TotalSeconds;
    }
}
