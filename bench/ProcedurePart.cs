using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text;
using Quorate.Bench.Load;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Client;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>Calls of a procedure that reads a number and writes its successor, beside the same logic on etcd and Redis.</summary>
internal static class ProcedurePart
{
    public const string Title = "Stored procedures";

    private const int Connections = 64;
    private const double Target = 3;
    private const string Redis = "Redis";
    private const string Source = "function run(tx, args) { const n = (tx.get(args.key) ?? 0) + 1; tx.put(args.key, n); return n; }";
    private const string Lua = "local n = (tonumber(redis.call('GET', KEYS[1])) or 0) + 1; redis.call('SET', KEYS[1], n); return n";

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        await using var etcd = new EtcdCluster(workspace);
        await using var cluster = new QuorateCluster(workspace, "procedures-") { GatewaySettings = GatewayProcess.SignIn };
        await using var allInOne = new AllInOne(workspace, "procedures-", GatewayProcess.SignIn);
        var (folder, port) = (workspace.Folder("procedures-redis"), FreePort.Next(1)[0]);
        using var server = new ChildProcess(
            Redis, "redis-server", folder,
            ["--port", $"{port}", "--bind", "127.0.0.1", "--dir", folder, "--save", "", "--appendonly", "yes", "--appendfsync", "always"]);
        await etcd.StartAsync(cancel);
        var leader = await etcd.LeaderApiAsync(cancel);
        using var redis = await RedisClient.ConnectAsync(port, cancel);
        var script = (await redis.AskAsync(cancel, "SCRIPT", "LOAD", Lua))!;

        var (keys, round) = (Connections, 0);
        List<Contender> contenders =
        [
            Incrementing(
                etcd.Name, key => new EtcdClient(IPEndPoint.Parse(leader.Address.Authority), key),
                async key => (await leader.GetAsync(key, cancel))?.Value) with { Peer = etcd },
            Incrementing(Redis, key => new LuaClient(new(IPAddress.Loopback, port), script, key), key => redis.AskAsync(cancel, "GET", key)),
        ];
        GatewayPeer[] forms = [cluster, allInOne];
        foreach (var form in forms)
        {
            await form.StartAsync(cancel);
            var client = new QuorateClient(form.Gateway.Http);
            await client.PutProcedureAsync("increment", new(Source), cancellation: cancel);
            contenders.Add(Incrementing(form.Name, key => new CallClient(form.Gateway, key), ReadAsync) with { Peer = form });

            async Task<string?> ReadAsync(string key) =>
                (await client.ListKeysAsync(key, limit: 1, cancellation: cancel)).Items is [var item] ? item.Value.ToString() : null;
        }

        var (rows, details, cycles) = (new List<Comparison>(), new List<IReadOnlyList<string>>(), new Cycles(contenders, options.Rounds, options.Seconds));
        foreach (var (load, count) in ((string, int)[])[("a key each", Connections), ("one key", 1)])
        {
            keys = count;
            var results = await cycles.MeasureAsync(Connections, cancel);
            var what = $"Increments, {Connections} connections, {load}";
            foreach (var ours in forms.Select(form => form.Name))
            {
                rows.Add(new(what, ours, "calls/s", results[etcd.Name].PerSecond, results[ours].PerSecond, LowerIsBetter: false, Target));
                rows.Add(new(what, ours, "calls/s", results[Redis].PerSecond, results[ours].PerSecond, LowerIsBetter: false, null) { Peer = Redis });
            }

            details.AddRange(results.Select(each => (string[])
            [
                load, each.Key, Numbers.ShowWithRange(each.Value.PerSecond), each.Key == Redis ? "" : Numbers.Show(each.Value.CpuMicroseconds.Typical),
                Numbers.Show(each.Value.MedianMs.Typical), Numbers.Show(each.Value.LatencyMs(0.99).Typical),
            ]));
        }

        return new Section(
            Title,
            rows,
            [
                "Each call reads a number and writes its successor. etcd's clients read the key, then compare and swap; a failed swap returns the current "
                + "value for the next attempt. Redis is one server with `appendfsync always` and no replica. The keys must add up to the completed calls.",
            ],
            new Table(["Load", "System", "Calls per second", "CPU, µs each", "p50, ms", "p99, ms"], details));

        // Each round has new keys, so that their sum is the number of its calls.
        Contender Incrementing(string name, Func<string, LoadClient> connect, Func<string, Task<string?>> readAsync) => Contender.OfConnections(
            name,
            (connections, _) =>
            {
                round++;
                return Task.FromResult<IReadOnlyList<LoadClient>>([.. Enumerable.Range(0, connections).Select(number => connect(Key(number % keys)))]);
            },
            async (done, _) =>
            {
                var sum = 0L;
                for (var number = 0; number < keys; number++)
                {
                    sum += long.Parse(await readAsync(Key(number)) ?? "0", CultureInfo.InvariantCulture);
                }

                return sum == done ? null : $"the keys add up to {sum} after {done} calls";
            });

        string Key(int number) => string.Create(CultureInfo.InvariantCulture, $"n/{round}/{number:00}");
    }

    private sealed class CallClient(GatewayProcess gateway, string key) : Http1Client(gateway.EndPoint)
    {
        private readonly byte[] _head = Head(gateway.EndPoint, Routes.Procedure("increment") + "/call", gateway.Token);
        private readonly byte[] _body = Encoding.UTF8.GetBytes($$$"""{"args":{"key":"{{{key}}}"}}""");
        private LoadRun? _run;
        private long _begunAt;

        public override void Begin(LoadRun run)
        {
            (_run, _begunAt) = (run, Stopwatch.GetTimestamp());
            Post(_head, _body);
        }

        protected override void Answered(ReadOnlySpan<byte> body)
        {
            if (_run!.Complete(1, _begunAt))
            {
                Begin(_run);
            }
        }
    }

    private sealed class LuaClient(IPEndPoint server, string script, string key) : LoadClient(server)
    {
        private readonly byte[] _call = RedisClient.Encode([["EVALSHA", script, "1", key]]);
        private LoadRun? _run;
        private long _begunAt;
        private bool _waits;

        public override bool IsIdle => !_waits;

        public override void Begin(LoadRun run)
        {
            (_run, _begunAt, _waits) = (run, Stopwatch.GetTimestamp(), true);
            Send(_call);
        }

        protected override int Take(ReadOnlySpan<byte> received)
        {
            var length = received.IndexOf((byte)'\n') + 1;
            if (length > 0)
            {
                _waits = received[0] == ':' ? false : throw new BenchException($"redis-server returned {Encoding.UTF8.GetString(received)}");
                if (_run!.Complete(1, _begunAt))
                {
                    Begin(_run);
                }
            }

            return length;
        }
    }

    private sealed class EtcdClient(IPEndPoint member, string key) : Http2Client(member)
    {
        private readonly byte[] _rangePath = Headers(member.ToString(), EtcdApi.RangePath, "application/grpc", ("te", "trailers"));
        private readonly byte[] _txnPath = Headers(member.ToString(), EtcdApi.TxnPath, "application/grpc", ("te", "trailers"));
        private readonly byte[] _range = EtcdApi.Range(key);
        private LoadRun? _run;
        private long _begunAt;
        private bool _swaps;

        public override void Begin(LoadRun run)
        {
            (_run, _begunAt, _swaps) = (run, Stopwatch.GetTimestamp(), false);
            Post(_rangePath, _range);
        }

        /// <summary>TxnResponse { succeeded = 2, responses = 3: ResponseOp { response_range = 1 } }.</summary>
        protected override void Answered(ReadOnlySpan<byte> body)
        {
            var response = new ProtobufMessage(body[EtcdApi.FrameHeaderBytes..].ToArray());
            if (!_swaps || response.Number(2) != 1)
            {
                Swap(_swaps ? response.Messages(3)[0].Messages(1)[0] : response);
            }
            else if (_run!.Complete(1, _begunAt))
            {
                Begin(_run);
            }
        }

        /// <summary>TxnRequest { compare = 1: Compare { target = 2: MOD, key = 3, mod_revision = 6 }, success = 2: a put, failure = 3: a range }.</summary>
        /// <param name="range">RangeResponse { kvs = 2: KeyValue { mod_revision = 3, value = 5 } }.</param>
        private void Swap(ProtobufMessage range)
        {
            var (revision, value) = range.Messages(2) is [var item] ? (item.Number(3), long.Parse(item.Text(5), CultureInfo.InvariantCulture)) : (0, 0);
            _swaps = true;
            Post(_txnPath, new ProtobufWriter()
                .Message(1, new ProtobufWriter().Number(2, 2).Text(3, key).Number(6, revision))
                .Message(2, new ProtobufWriter().Message(2, new ProtobufWriter().Text(1, key).Text(2, (value + 1).ToString(CultureInfo.InvariantCulture))))
                .Message(3, new ProtobufWriter().Message(1, new ProtobufWriter().Text(1, key)))
                .ToGrpcFrame());
        }
    }
}
