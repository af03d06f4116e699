using System.Net;
using Npgsql;
using Quorate.Bench.Load;
using Quorate.Bench.Load.Clients;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Client;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>Ledger transfers per second, beside PostgreSQL tables with one transaction for each transfer.</summary>
internal static class LedgerPart
{
    public const string Title = "Ledger transfers";

    private const double Target = 5;
    private const int Connections = 64;
    private const int BatchSize = 100;
    private const int Payers = TransferSource.Payers;
    private const long Funds = 1_000_000_000;
    private const string Theirs = "PostgreSQL";

    private static readonly string[] Columns = ["Payees", "System", "Per second", "CPU, µs each", "Allocated, bytes each", "p50, ms", "p99, ms"];

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        if (!LocalPostgres.IsInstalled)
        {
            return new Section(Title, [], ["Not measured: PostgreSQL is not installed."]);
        }

        await using var postgres = new LocalPostgres(fsync: true);
        await postgres.StartAsync();
        await postgres.QueryAsync(PostgresTransferClient.Schema);
        await postgres.QueryAsync(
            $"insert into accounts select n, case when n < {Payers} then {Funds} else 0 end from generate_series(0, {(2 * Payers) - 1}) n");
        await using var single = new AllInOne(workspace, "-ledger-1", [.. GatewayProcess.SignIn, "--Cluster:Embedded:Nodes", "1"]);
        await using var three = new AllInOne(workspace, "-ledger-3", GatewayProcess.SignIn);

        var source = new TransferSource();
        var server = new NpgsqlConnectionStringBuilder(postgres.Connection());
        List<Contender> contenders =
        [
            Checked(
                Theirs,
                () => new PostgresTransferClient(new IPEndPoint(IPAddress.Loopback, server.Port), server.Username!, source),
                async () => (long)(await postgres.QueryAsync($"select sum(balance)::bigint from accounts where id >= {Payers}"))!),
        ];
        foreach (var (name, peer, sizes) in ((string, AllInOne, int[])[])[("single node", single, [1]), ("all in one", three, [1, BatchSize])])
        {
            await peer.StartAsync(cancel);
            var client = new QuorateClient(peer.Gateway.Http);
            await OpenAccountsAsync(client, cancel);
            contenders.AddRange(sizes.Select(size => Checked(
                size == 1 ? name : $"{name}, batches of {size}",
                () => new QuorateTransferClient(peer.Gateway, source, size),
                () => ReceivedAsync(client, cancel)) with { Peer = peer }));
        }

        var (rows, details, cycles) = (new List<Comparison>(), new List<IReadOnlyList<string>>(), new Cycles(contenders, options.Rounds, options.Seconds));
        foreach (var payees in (int[])[Payers, 1])
        {
            source.Payees = payees;
            var results = await cycles.MeasureAsync(Connections, cancel);
            var what = payees == 1 ? "Transfers to one account" : $"Transfers to {payees:N0} accounts";
            rows.AddRange(contenders.Skip(1).Select(ours => new Comparison(
                what, ours.Name, "transfers/s", results[Theirs].PerSecond, results[ours.Name].PerSecond, LowerIsBetter: false, Target) { Peer = Theirs }));
            details.AddRange(results.Select(result => Details(payees, result.Key, result.Value)));
        }

        details.ForEach(row => Progress.Say($"    {string.Join(" | ", row)}"));
        return new Section(
            Title,
            rows,
            [
                $"{Connections} connections transfer from {Payers:N0} accounts, each transfer with a new id. Quorate checks a token and writes its audit log. "
                + "PostgreSQL is one server with fsync on. Each of its transactions is one prepared statement that inserts the transfer and updates both "
                + "balances. After each round, the payees must have received exactly the acknowledged transfers.",
            ],
            new Table(Columns, details));
    }

    private static Contender Checked(string name, Func<LoadClient> connect, Func<Task<long>> receivedAsync)
    {
        var before = 0L;
        return Contender.OfConnections(
            name,
            async (connections, _) =>
            {
                before = await receivedAsync();
                return [.. Enumerable.Range(0, connections).Select(_ => connect())];
            },
            async (done, _) => await receivedAsync() - before is var received && received == done ? null : $"{received} arrived after {done} transfers");
    }

    private static async Task OpenAccountsAsync(QuorateClient client, CancellationToken cancel)
    {
        await client.PutLedgerAccountAsync("bank", issuer: true, cancellation: cancel);
        await Parallel.ForAsync(
            0, 2 * Payers, new ParallelOptions { MaxDegreeOfParallelism = Connections, CancellationToken = cancel },
            async (number, stop) => await client.PutLedgerAccountAsync($"{number}", cancellation: stop));
        await client.CreateLinkedTransfersAsync(
            [.. Enumerable.Range(0, Payers).Select(number => new LedgerTransferRequest($"fund-{number}", "bank", $"{number}", Funds))], cancellation: cancel);
    }

    /// <summary>Payers hold nearly <see cref="Funds"/> and the issuer is negative, so the payees follow it in the order of balances.</summary>
    private static async Task<long> ReceivedAsync(QuorateClient client, CancellationToken cancel) =>
        (await client.ListLedgerAccountsAsync(limit: Payers, sort: "balance", offset: 1, cancellation: cancel)).Items.Sum(account => account.Balance);

    private static string[] Details(int payees, string name, CycleFigures figures) =>
    [
        Numbers.Show(payees), name, Numbers.ShowWithRange(figures.PerSecond),
        name == Theirs ? "" : Numbers.Show(figures.CpuMicroseconds.Typical), name == Theirs ? "" : Numbers.Show(figures.AllocatedBytes.Typical),
        Numbers.Show(figures.MedianMs.Typical), Numbers.Show(figures.LatencyMs(0.99).Typical),
    ];
}
