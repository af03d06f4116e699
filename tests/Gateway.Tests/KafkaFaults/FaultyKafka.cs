using System.Diagnostics;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Quorate.Gateway.Tests.KafkaFaults;

internal enum Fault
{
    Kill,
    Freeze,
    Slow,
    MoveLeaders,
    AddPartitions,
    RecreateTopic,
    LoseNamedBroker,
    StartWhileFrozen,
    UncleanElection,
    Backlog,
    Undo,
}

/// <summary>The brokers of the fault test: those in <c>QUORATE_TEST_KAFKA</c>, or otherwise librdkafka's mock.</summary>
internal abstract class FaultyKafka : IAsyncDisposable
{
    public const string Group = "fault-test";

    protected static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    public string Topic { get; } = $"test-{Guid.NewGuid():N}";

    public abstract string Hosts { get; }

    /// <summary>As <c>Cluster:Log</c>.</summary>
    public abstract string Log { get; }

    public abstract Fault[] Faults { get; }

    public int Partitions { get; protected set; }

    public static FaultyKafka Start() =>
        Setting("") is { } hosts ? new Real(hosts, Setting("_CONTROL")) : new Mocked();

    public static string? Setting(string suffix) =>
        Environment.GetEnvironmentVariable("QUORATE_TEST_KAFKA" + suffix) is [_, ..] value ? value : null;

    public Dictionary<string, string> Settings() =>
        new() { ["bootstrap.servers"] = Hosts, ["log_level"] = "0", ["allow.auto.create.topics"] = "false" };

    /// <summary>Deletes the topic if it exists, and creates it.</summary>
    public abstract Task CreateTopicAsync(int partitions);

    /// <summary>Creates a further topic, and returns its name.</summary>
    public abstract Task<string> CreateOtherAsync(int partitions);

    /// <summary>Runs a step while the first broker of <see cref="Hosts"/> is down or frozen.</summary>
    public abstract Task WithoutFirstAsync(bool isFrozen, Func<Task> step);

    /// <summary>Creates a topic, and makes a replica its leader that lacks the records of the second step.</summary>
    /// <param name="replicated">Receives the topic's name.</param>
    public virtual Task<string> ElectUncleanlyAsync(Random random, Func<string, Task> replicated, Func<Task> unreplicated) =>
        throw new NotSupportedException();

    /// <summary>Causes a fault and ends it.</summary>
    /// <returns>What was done.</returns>
    public abstract Task<string> InjectAsync(Fault fault, Random random);

    /// <summary>Waits until every partition has a leader, and all its replicas are in sync.</summary>
    public virtual Task UntilHealthyAsync() => Task.CompletedTask;

    public abstract ValueTask DisposeAsync();

    /// <summary>The mock cannot add partitions. It has no replication, so the test moves its leaders and coordinator.</summary>
    private sealed class Mocked : FaultyKafka
    {
        /// <summary>Longer than the silence after which the log backend reconnects.</summary>
        private const int FreezeMs = 4000;

        private readonly MockKafka _mock = MockKafka.Stoppable();
        private readonly List<(string Name, int Partitions)> _others = [];

        public override string Hosts => _mock.Hosts;

        public override string Log => _mock.Log;

        public override Fault[] Faults =>
            [Fault.Kill, Fault.Freeze, Fault.Slow, Fault.MoveLeaders, Fault.RecreateTopic, Fault.LoseNamedBroker, Fault.Backlog];

        public override Task<string> CreateOtherAsync(int partitions)
        {
            var name = $"test-{Guid.NewGuid():N}";
            _mock.Create(name, partitions);
            _others.Add((name, partitions));
            return Task.FromResult(name);
        }

        public override async Task WithoutFirstAsync(bool isFrozen, Func<Task> step)
        {
            Lead(2);
            _mock.SetUp(false, 1);
            await step();
            _mock.SetUp(true, 1);
        }

        public override Task CreateTopicAsync(int partitions)
        {
            if (Partitions > 0)
            {
                _mock.Delete(Topic);
            }

            _mock.Create(Topic, Partitions = partitions);
            return Task.CompletedTask;
        }

        public override async Task<string> InjectAsync(Fault fault, Random random)
        {
            // The broker first takes over everything, so that its fault matters.
            var broker = random.Next(1, 4);
            Lead(broker);
            await Task.Delay(500);
            if (fault == Fault.Kill)
            {
                _mock.SetUp(false, broker);
            }
            else if (fault != Fault.MoveLeaders)
            {
                _mock.Delay(fault == Fault.Freeze ? FreezeMs : 200, broker);
            }

            await Task.Delay(fault == Fault.Freeze ? FreezeMs : 1000);
            Lead((broker % 3) + 1);
            _mock.Delay(0, broker);
            _mock.SetUp(true, broker);
            return $"broker {broker}";
        }

        public override ValueTask DisposeAsync()
        {
            _mock.Dispose();
            return default;
        }

        private void Lead(int broker)
        {
            _mock.Elect("quorate", 0, broker);
            _mock.Elect("quorate-snapshots", 0, broker);
            _mock.SetCoordinator(Group, broker);
            foreach (var (topic, partitions) in _others.Append((Topic, Partitions)))
            {
                for (var partition = 0; partition < partitions; partition++)
                {
                    _mock.Elect(topic, partition, broker);
                }
            }
        }
    }

    /// <param name="control">
    /// A command that takes <c>kill</c>, <c>stop</c>, <c>start</c>, <c>freeze</c> or <c>thaw</c>, and a broker's id.
    /// </param>
    private sealed class Real(string hosts, string? control) : FaultyKafka
    {
        private static readonly TimeSpan RepairTime = TimeSpan.FromMinutes(5);

        private readonly List<string> _others = [];

        public override string Hosts => hosts;

        /// <summary>Without a control command, one broker is enough.</summary>
        public override string Log => $"kafka://{hosts}/{Topic}-log{(control is null ? "?unsafe=true" : "")}";

        public override Fault[] Faults =>
            control is null ? [Fault.AddPartitions, Fault.RecreateTopic, Fault.Backlog, Fault.Undo] : Enum.GetValues<Fault>();

        private string[] Topics => [Topic, $"{Topic}-log", $"{Topic}-log-snapshots", .. _others];

        public override Task<string> CreateOtherAsync(int partitions) =>
            CreateOtherAsync(
                new TopicSpecification { NumPartitions = partitions, ReplicationFactor = (short)Math.Min(Brokers().Count, 3) });

        public override async Task WithoutFirstAsync(bool isFrozen, Func<Task> step)
        {
            var first = Brokers().Single(each => hosts.Split(',')[0].EndsWith($":{each.Port}", StringComparison.Ordinal)).BrokerId;
            await ControlAsync(isFrozen ? "freeze" : "kill", first);
            try
            {
                await step();
            }
            finally
            {
                await ControlAsync(isFrozen ? "thaw" : "start", first);
            }
        }

        public override async Task<string> ElectUncleanlyAsync(
            Random random, Func<string, Task> replicated, Func<Task> unreplicated)
        {
            int[] brokers = [.. Brokers().Select(each => each.BrokerId).Order()];
            random.Shuffle(brokers);
            var leader = brokers[0];
            var follower = brokers[1];
            var topic = await CreateOtherAsync(new TopicSpecification
            {
                NumPartitions = 1,
                ReplicasAssignments = new() { [0] = [leader, follower] },
                Configs = new() { ["unclean.leader.election.enable"] = "true", ["min.insync.replicas"] = "1" },
            });
            await replicated(topic);
            await ControlAsync("stop", follower);
            await unreplicated();
            await ControlAsync("kill", leader);
            await ControlAsync("start", follower);
            await UntilAsync(metadata => metadata.Topics.Find(each => each.Topic == topic)?.Partitions[0].Leader == follower);
            await ControlAsync("start", leader);
            await UntilHealthyAsync();
            return $"from broker {leader} to {follower}";
        }

        public override async Task CreateTopicAsync(int partitions)
        {
            using var admin = Admin();
            await (Partitions > 0 ? admin.DeleteTopicsAsync([Topic]) : Task.CompletedTask);
            await UntilAsync(metadata => !metadata.Topics.Exists(each => each.Topic == Topic));
            var replicas = (short)Math.Min(admin.GetMetadata(RequestTimeout).Brokers.Count, 3);
            await admin.CreateTopicsAsync(
                [new() { Name = Topic, NumPartitions = Partitions = partitions, ReplicationFactor = replicas }]);
            await UntilHealthyAsync();
        }

        public override async Task<string> InjectAsync(Fault fault, Random random)
        {
            using var admin = Admin();
            if (fault == Fault.AddPartitions)
            {
                Partitions += random.Next(1, 3);
                await admin.CreatePartitionsAsync([new() { Topic = Topic, IncreaseTo = Partitions }]);
                return $"to {Partitions}";
            }

            int[] brokers = [.. admin.GetMetadata(RequestTimeout).Brokers.Select(each => each.BrokerId).Order()];
            var broker = brokers[random.Next(brokers.Length)];
            var time = TimeSpan.FromSeconds(random.Next(3, 21));
            await (fault switch
            {
                Fault.Kill => HoldAsync("kill", "start", broker, time),
                Fault.Freeze => HoldAsync("freeze", "thaw", broker, time),
                Fault.Slow => StutterAsync(broker, time),
                _ => HoldAsync("stop", "start", broker, time),
            });
            if (fault == Fault.MoveLeaders)
            {
                // The leaders and coordinators return. The request fails for partitions that already have their preferred leader.
                await UntilHealthyAsync();
                using var fresh = Admin();
                await Record.ExceptionAsync(() => fresh.ElectLeadersAsync(ElectionType.Preferred, null));
            }

            return $"broker {broker} for {time.TotalSeconds} s";
        }

        public override Task UntilHealthyAsync() => UntilAsync(metadata =>
            metadata.Topics.Find(each => each.Topic == Topic)?.Partitions.Count == Partitions
            && metadata.Topics.SelectMany(each => each.Partitions)
            .All(each => each.Leader >= 0 && each.InSyncReplicas.Length == each.Replicas.Length));

        public override async ValueTask DisposeAsync()
        {
            using var admin = Admin();
            await Record.ExceptionAsync(() => admin.DeleteTopicsAsync(Topics));
        }

        /// <summary>A new client, which has no stale metadata and no connection to a frozen broker.</summary>
        private IAdminClient Admin() => new AdminClientBuilder(Settings()).Build();

        private List<BrokerMetadata> Brokers()
        {
            using var admin = Admin();
            return admin.GetMetadata(RequestTimeout).Brokers;
        }

        private async Task<string> CreateOtherAsync(TopicSpecification topic)
        {
            using var admin = Admin();
            topic.Name = $"test-{Guid.NewGuid():N}";
            await admin.CreateTopicsAsync([topic]);
            _others.Add(topic.Name);
            await UntilAsync(metadata => metadata.Topics.Exists(each => each.Topic == topic.Name));
            return topic.Name;
        }

        private async Task UntilAsync(Predicate<Metadata> holds)
        {
            using var deadline = new CancellationTokenSource(RepairTime);
            while (true)
            {
                try
                {
                    using var admin = Admin();
                    if (holds(admin.GetMetadata(RequestTimeout)))
                    {
                        return;
                    }
                }
                catch (KafkaException)
                {
                    // The client chose a broker that is still starting.
                }

                await Task.Delay(250, deadline.Token);
            }
        }

        private async Task StutterAsync(int broker, TimeSpan time)
        {
            for (var elapsed = Stopwatch.StartNew(); elapsed.Elapsed < time; await Task.Delay(100))
            {
                await HoldAsync("freeze", "thaw", broker, TimeSpan.FromMilliseconds(700));
            }
        }

        private async Task HoldAsync(string begin, string end, int broker, TimeSpan time)
        {
            await ControlAsync(begin, broker);
            await Task.Delay(time);
            await ControlAsync(end, broker);
        }

        private async Task ControlAsync(string verb, int broker)
        {
            using var process = Process.Start("sh", ["-c", $"{control} {verb} {broker}"]);
            await process.WaitForExitAsync().WaitAsync(RepairTime);
            Assert.True(process.ExitCode == 0, $"'{control} {verb} {broker}' exited with code {process.ExitCode}.");
        }
    }
}
