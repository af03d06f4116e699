using System.Globalization;
using System.Reflection;
using Quorate.Core.Clocks;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Grants;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Limits;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Replication;
using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.Tests.StateMachine.Formats;

/// <summary>
/// Values for every type that stands in a log or a snapshot, found by reflection so that none can be forgotten. A value follows from its name and number alone: a type or a
/// parameter that is added changes no other sample.
/// </summary>
internal static class Samples
{
    /// <summary>Samples of each type.</summary>
    public const int PerType = 3;

    private static readonly string[] Texts = ["a", "b/c", "ключ", "🙂", new('x', 130)];
    private static readonly long[] Numbers = [0, 1, 127, 128, 70_000, 1L << 40, long.MaxValue];
    private static readonly NullabilityInfoContext Nullability = new();

    /// <summary>Every closed type of a hierarchy, by name.</summary>
    public static IReadOnlyList<Type> TypesOf<T>() =>
        [.. typeof(T).Assembly.GetTypes().Where(type => !type.IsAbstract && type.IsSubclassOf(typeof(T))).OrderBy(NameOf, StringComparer.Ordinal)];

    public static string NameOf(Type type) => type.DeclaringType is { } outer ? $"{outer.Name}.{type.Name}" : type.Name;

    public static object Make(Type type, string path)
    {
        if (type == typeof(AccessKind))
        {
            // Those that came later have commands of their own.
            return (AccessKind)(1 + Draw(path, 3));
        }

        if (type.IsEnum)
        {
            var values = Enum.GetValuesAsUnderlyingType(type);
            var value = values.GetValue(Draw(path, values.Length))!;
            return Enum.ToObject(type, value);
        }

        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyList<>))
        {
            return List(type.GetGenericArguments()[0], path, count: 1 + Draw(path, 2));
        }

        return type switch
        {
            _ when type == typeof(string) => Texts[Draw(path, Texts.Length)],
            _ when type == typeof(bool) => Draw(path, 2) == 1,
            _ when type == typeof(byte) => (byte)Draw(path, 10),
            _ when type == typeof(int) => Draw(path, 100_000),
            _ when type == typeof(uint) => (uint)Draw(path, int.MaxValue),
            _ when type == typeof(long) => path.EndsWith("Size", StringComparison.Ordinal) ? Draw(path, 1000) : Numbers[Draw(path, Numbers.Length)],
            _ when type == typeof(ulong) => (ulong)Draw(path, int.MaxValue),
            _ when type == typeof(double) => Draw(path, 100) / 100.0,
            _ when type == typeof(ReadOnlyMemory<byte>) => new ReadOnlyMemory<byte>([1, (byte)Draw(path, 256)]),
            _ when type == typeof(ChunkList) => ChunkList.Of([(Digest)Make(typeof(Digest), path + "0")]),
            _ when type == typeof(VectorClock) => VectorClock.Of([KeyValuePair.Create("eu", 1L + Draw(path, 500)), KeyValuePair.Create("us", 3L)]),
            _ when type == typeof(KeyValuePair<string, string>) => KeyValuePair.Create("name", Texts[Draw(path, Texts.Length)]),
            _ when type == typeof(Command) => Part(path),
            _ when type == typeof(CommandResult) => new CommandResult.KvWritten(Draw(path, 500), Created: true),
            _ when type == typeof(Condition) => Make(AnyCondition(path), path),
            _ => Valid(Construct(type, path), path),
        };
    }

    private static object Construct(Type type, string path)
    {
        var constructor = type.GetConstructors().MaxBy(each => each.GetParameters().Length);
        return constructor?.Invoke([.. constructor.GetParameters().Select(parameter => Argument(parameter, $"{path}.{parameter.Name}"))]) ?? Activator.CreateInstance(type)!;
    }

    private static object? Argument(ParameterInfo parameter, string path)
    {
        var underlying = Nullable.GetUnderlyingType(parameter.ParameterType);
        var canBeNull = underlying is not null || (!parameter.ParameterType.IsValueType && Nullability.Create(parameter).WriteState == NullabilityState.Nullable);
        return canBeNull && Draw(path + "?", 3) == 0 ? null : Make(underlying ?? parameter.ParameterType, path);
    }

    private static Array List(Type item, string path, int count)
    {
        var list = Array.CreateInstance(item, count);
        for (var i = 0; i < count; i++)
        {
            list.SetValue(Make(item, $"{path}[{i}]"), i);
        }

        return list;
    }

    /// <summary>Brings together what belongs together: a reader refuses what no writer writes.</summary>
    private static object Valid(object value, string path) => value switch
    {
        LockAcquire { Mode: LockMode.Semaphore } acquire => acquire with { Permits = 7, Take = 2 },
        LockAcquire acquire => acquire with { Permits = 0, Take = 0 },
        LockPart { Mode: LockMode.Semaphore } part => part with { Permits = 7, Take = 2 },
        LockPart part => part with { Permits = 0, Take = 0 },
        LockHold { Mode: LockMode.Semaphore } hold => hold with { Permits = 3 },
        LockHold hold => hold with { Permits = 0 },
        LockAcquireAll acquire => acquire with { Parts = [.. acquire.Parts.Select((part, place) => part with { Name = $"lock{place}" })] },
        QueueRequeue requeue => requeue with { From = Draw(path, 2) == 0 ? MessageState.Delayed : MessageState.InFlight },
        Transaction transaction => transaction with { Then = [new KvPut(path, null, null, new byte[1]), .. Allowed(path)], Else = [new KvRead("k")] },
        ConditionalChange change => change with { Change = new LimitPut(path, 1 + Draw(path, 500), 60_000) },
        BlobArrive arrive => arrive with { First = Draw(path, 1000), Count = 2 },
        BlobUploadAdvance advance => advance with { First = Draw(path, 1000) },
        RegionResult.ConflictOpen open => open with { Id = Draw(path, int.MaxValue).ToString("x24", CultureInfo.InvariantCulture) },
        BlobPut put => put with { Size = 1 + Draw(path, 1000) },
        ChangeEvent { Kind: < ChangeKind.CreateCollection } change => change with { Key = "k", Version = (DocumentVersion)Make(typeof(DocumentVersion), path + "v") },
        ChangeEvent change => change with { Key = null, Version = null },
        SyncEntry entry => Valid(entry, path),
        _ => value,
    };

    private static SyncEntry Valid(SyncEntry entry, string path) => entry.Operation switch
    {
        SyncOperation.Insert or SyncOperation.Update when Make(typeof(Core.StateMachine.Documents.Versions.Document), path + "d") is Core.StateMachine.Documents.Versions.Document document =>
            entry with { Key = document.Key, Document = document, Blob = null },
        SyncOperation.PutBlob when Make(typeof(BlobManifest), path + "b") is BlobManifest blob => entry with { Key = blob.Id, Document = null, Blob = blob },
        _ => entry with { Key = "k", Document = null, Blob = null },
    };

    /// <summary>A command that may stand in a batch.</summary>
    private static Command Part(string path) => Draw(path, 2) == 0 ? new KvDelete(path, null) : new LockRelease("lock", path, Draw(path, 500));

    private static IEnumerable<Command> Allowed(string path) =>
        [new QueueAck("queue", [new Receipt(1, Draw(path, 500))]), new LockRenew("lock", "owner", 5, null), new Core.StateMachine.Documents.DocumentDelete("c", "k", null, "eu")];

    /// <summary>Of those that the first version had: one that is added later must not change which is drawn.</summary>
    private static Type AnyCondition(string path) => TypesOf<Condition>().Where(type => type.Namespace == typeof(Condition).Namespace).ToList() is var types
        ? types[Draw(path, types.Count)]
        : throw new InvalidOperationException();

    /// <summary>A number from 0 to below a limit that follows from a name (FNV-1a).</summary>
    private static int Draw(string path, int limit)
    {
        var hash = 14695981039346656037;
        foreach (var character in path)
        {
            hash = (hash ^ character) * 1099511628211;
        }

        return (int)((hash >> 20) % (ulong)limit);
    }
}
