using Quorate.Core.Codec;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Cache;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Core.StateMachine.Workflows;

namespace Quorate.Core.Tests.StateMachine.Formats;

/// <summary>
/// The bytes of every command, result and condition, as the version wrote them that brought it (<c>formats.txt</c>: a name, the sample's number, the bytes). A type that is new adds
/// its lines, which the failure shows; no other line ever changes.
/// </summary>
public sealed class FormatTests
{
    private static readonly string Golden = Path.Combine(AppContext.BaseDirectory, "StateMachine", "Formats", "formats.txt");

    [Fact]
    public void EachType_Written_HasTheBytesItAlwaysHad()
    {
        var written = Lines();

        var known = File.ReadAllLines(Golden);
        Assert.True(known.SequenceEqual(written), $"""
            Added or changed:
            {string.Join('\n', written.Except(known))}
            Gone:
            {string.Join('\n', known.Except(written))}
            """);
    }

    /// <summary>
    /// A node of the latest release skips a command that it does not know, so a new one must wait for a later format.
    /// </summary>
    [Fact]
    public void ReleasedFormats_GainNoCommand()
    {
        const int ReleasedFormat = 11;
        const int ReleasedLines = 455;

        var commands = File.ReadLines(Golden).Where(line => line.StartsWith("command", StringComparison.Ordinal))
            .Select(line => Convert.FromHexString(line.Split(' ')[^1]))
            .Select(bytes => CommandCodec.Decode(bytes, out _).Command)
            .Where(command => command.Since <= ReleasedFormat);

        Assert.Equal(ReleasedLines, commands.Count());
    }

    [Fact]
    public void EachLine_Read_IsWrittenAgainAsItWas()
    {
        foreach (var line in File.ReadAllLines(Golden))
        {
            var bytes = Convert.FromHexString(line.Split(' ')[^1]);
            if (line.StartsWith("command", StringComparison.Ordinal))
            {
                Assert.Equal(bytes, CommandCodec.Encode(CommandCodec.Decode(bytes, out _)));
            }
            else if (line.StartsWith("condition", StringComparison.Ordinal))
            {
                var reader = new ByteReader(bytes);
                var condition = TransactionFormat.Conditions.Read(ref reader);
                reader.End();
                Assert.Equal(bytes, Bytes(condition));
            }
            else
            {
                var reader = new ByteReader(bytes);
                var result = ResultCodec.Read(ref reader);
                reader.End();
                Assert.Equal(bytes, Replica.Bytes(result));
            }
        }
    }

    private static byte[] Bytes(Command command) => CommandCodec.Encode(new CommandEnvelope(default, command));

    private static byte[] Bytes(Condition condition)
    {
        var writer = new ByteWriter();
        TransactionFormat.Conditions.Write(writer, condition);
        return writer.ToArray();
    }

    private static List<string> Lines() =>
    [
        .. Of<Command>("command", Bytes),
        $"command CachePut expected {Convert.ToHexStringLower(Bytes(new CachePut("a", 5, new byte[1]) { Expected = 7 }))}",
        $"command CacheDelete expected {Convert.ToHexStringLower(Bytes(new CacheDelete("a") { Expected = KvTable.AnyRevision }))}",
        $"command CachePut until {Convert.ToHexStringLower(Bytes(new CachePut("a", null, new byte[1]) { ExpiresAtMs = 9 }))}",
        $"command KvPut until {Convert.ToHexStringLower(Bytes(new KvPut("a", null, 7, new byte[1]) { ExpiresAtMs = 9 }))}",
        $"command KvPutInSession until {Convert.ToHexStringLower(Bytes(new KvPutInSession(new KvPut("a", null, 7, new byte[1]) { ExpiresAtMs = 9 }, 3)))}",
        $"command AccessPut passkey {Convert.ToHexStringLower(Bytes(new AccessPut(AccessKind.Passkey, "a", ["b", "c"], null)))}",
        $"command AccessDelete invitation {Convert.ToHexStringLower(Bytes(new AccessDelete(AccessKind.Invitation, "a")))}",
        .. ConditionalBlobWrites(),
        FencedBlobCommit(),
        .. BoundQueueCommands(),
        .. DeploymentCommands(),
        .. Of<CommandResult>("result", Replica.Bytes),
        .. Of<Condition>("condition", condition => Bytes(condition)),
    ];

    private static IEnumerable<string> BoundQueueCommands()
    {
        QueueBulkCommand[] commands =
        [
            new QueuePurge("a", MessageState.Dead, 5),
            new QueueRedrive("a", [3], null),
            new QueueRequeue("a", MessageState.Delayed, null, 5),
        ];
        return from command in commands
               let bytes = Bytes(command with { AsOf = new MessageBound(300, new(7)) })
               select $"command {command.GetType().Name} bound {Convert.ToHexStringLower(bytes)}";
    }

    private static IEnumerable<string> DeploymentCommands()
    {
        Command[] commands =
        [
            new QueueConfigure("a", QueueSettings.Default with { Retries = new(5, 300) }),
            new WorkflowDefine(new("a", [], null, 5, 0)) { MayRevert = true },
            new RunStart("a", "b", new byte[] { 49 }, []) { Version = 3, TraceParent = "c" },
            new TaskTake("a", "b", 5, 0) { Steps = ["c"] },
        ];
        return commands.Select(command => $"command {command.GetType().Name} extended {Convert.ToHexStringLower(Bytes(command))}");
    }

    private static string FencedBlobCommit()
    {
        var commit = new BlobUploadCommit("a", 7, 5, BlobSteps.Digest(1))
        {
            Conditions = [new(MustMatch: true, [])],
            Fences = [new("lock", 3), new("ключ", 300)],
        };
        return $"command {nameof(BlobUploadCommit)} fenced {Convert.ToHexStringLower(Bytes(commit))}";
    }

    private static IEnumerable<string> ConditionalBlobWrites()
    {
        var digest = BlobSteps.Digest(1);
        BlobWrite[] writes = [new BlobPut("a", 5, digest, BlobSteps.Chunks(1, 1), ""), new BlobUploadCommit("a", 7, 5, digest), new BlobDelete("a")];
        BlobCondition[] conditions = [new(MustMatch: true, [digest]), new(MustMatch: false, [])];
        return writes.Select(write => $"command {write.GetType().Name} conditional {Convert.ToHexStringLower(Bytes(write with { Conditions = conditions }))}");
    }

    private static IEnumerable<string> Of<T>(string kind, Func<T, byte[]> write) =>
        from type in Samples.TypesOf<T>()
        from number in Enumerable.Range(0, Samples.PerType)
        let name = Samples.NameOf(type)
        select $"{kind} {name} {number} {Convert.ToHexStringLower(write((T)Samples.Make(type, $"{name}{number}")))}";
}
