using FsCheck.Fluent;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Queues;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>A queue that drops on overflow, compared with a list that follows the manual.</summary>
public sealed class QueueOverflowProperties
{
    private const string Name = "queue0";

    private static readonly QueueSettings Dropping = QueueSettings.Default with { Overflow = QueueOverflow.DropOldest };

    [Fact]
    public void Enqueue_InAnyWorkload_DropsWhatTheModelDrops()
    {
        var seen = new HashSet<string>();
        Properties.Reach(
            seen,
            ["oversized", "old", "new", "delayed", "moved", "nothing"],
            () => Properties.Hold(Gen.Choose(0, int.MaxValue), seed => Play(new Random(seed), seen), times: 200));
    }

    [Theory]
    [InlineData(QueueOverflow.DropOldest)]
    [InlineData(QueueOverflow.Reject)]
    public void MessageThatCanNeverFit_RejectsItsRequest_AndDropsNothing(QueueOverflow overflow)
    {
        var replica = Queue(Dropping with { MaxBytes = 100, Overflow = overflow }, FormatTable.Newest);
        replica.Apply(new QueueEnqueue(Name, [Message(60)]));

        var result = replica.Apply(new QueueEnqueue(Name, [Message(1), Message(101)]));

        Assert.Equal(new QueueResult.Oversized(1, 101, new(1, null, 60, 100)), result);
        Assert.Equal([60], Waiting(replica).Select(message => message.Size));
    }

    [Fact]
    public void LogOfAnEarlierFormat_IsReplayedWithItsOwnOrder()
    {
        var replica = Queue(Dropping with { MaxBytes = 100 }, format: 9);
        replica.Apply(new QueueEnqueue(Name, [Message(60) with { DelayMs = 1000 }, Message(50) with { Priority = 9 }]));
        Assert.Equal([60], Waiting(replica).Select(message => message.Size));

        Assert.IsType<QueueResult.Enqueued>(replica.Apply(new QueueEnqueue(Name, [Message(101)])));
    }

    private static void Play(Random random, HashSet<string> seen)
    {
        var settings = Dropping with
        {
            MaxLength = random.Next(3) == 0 ? null : random.Next(1, 12),
            MaxBytes = random.Next(3) == 0 ? null : random.Next(20, 120),
            MaxDeliveries = 2,
            VisibilityMs = 30,
        };
        var replica = Queue(settings, FormatTable.Newest);
        for (var step = 0; step < 60; step++)
        {
            replica.Advance(random.Next(8));
            if (random.Next(3) > 0)
            {
                CheckEnqueue(
                    replica, settings, [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => Any(random))], seen);
            }
            else if (random.Next(8) == 0)
            {
                replica = replica.Restarted();
            }
            else
            {
                string[] kinds = ["dequeue", "dequeue", "nack", "redrive", "requeue", "purge"];
                var other = new ScriptStep(
                    kinds[random.Next(kinds.Length)], 0, random.Next(99), 1 + (3 * random.Next(30)), 0);
                replica.Apply(QueueSteps.Resolve(other, replica.State)!);
            }
        }
    }

    private static void CheckEnqueue(Replica replica, QueueSettings limits, NewMessage[] messages, HashSet<string> seen)
    {
        // Delays and deliveries that are due end in the request's own entry, before it is applied.
        var idle = replica.Restarted();
        idle.Clock();
        var before = Waiting(idle);
        var result = replica.Apply(new QueueEnqueue(Name, messages));
        var old = before.ConvertAll(message => new Item(message.Id, message.Priority, message.Size, IsNew: false));
        if (messages.Any(message => message.Body.Length > limits.MaxBytes))
        {
            seen.Add("oversized");
            Assert.IsType<QueueResult.Oversized>(result);
            Assert.Equal(before.Select(message => message.Id), Waiting(replica).Select(message => message.Id));
            return;
        }

        var ids = Assert.IsType<QueueResult.Enqueued>(result).Messages;
        var added = ids.Zip(
            messages, (id, message) => new Item(id.Id, message.Priority, message.Body.Length, IsNew: true));
        List<Item> all = [.. old.Concat(added).OrderBy(item => item.Priority).ThenBy(item => item.Id)];
        var kept = Survivors(all, limits);
        Assert.Equal(kept.Select(item => item.Id).Order(), Waiting(replica).Select(message => message.Id));

        var dropped = all.Except(kept).ToList();
        seen.UnionWith(dropped.Select(item => item.IsNew ? "new" : "old").DefaultIfEmpty("nothing"));
        foreach (var message in before.Where(message => dropped.Exists(item => item.Id == message.Id)))
        {
            seen.Add(message.Due is null ? "" : "delayed");
            seen.Add(message.Position == message.Id ? "" : "moved");
        }
    }

    /// <summary>
    /// The longest suffix of the drop order that fits. A new message that does not fit costs no other.
    /// </summary>
    private static List<Item> Survivors(List<Item> inDropOrder, QueueSettings limits)
    {
        var kept = new List<Item>();
        foreach (var item in Enumerable.Reverse(inDropOrder))
        {
            var isOver = kept.Count + 1 > limits.MaxLength || kept.Sum(each => each.Size) + item.Size > limits.MaxBytes;
            if (!isOver)
            {
                kept.Add(item);
            }
            else if (!item.IsNew)
            {
                break;
            }
        }

        return kept;
    }

    private static Replica Queue(QueueSettings settings, int format)
    {
        var replica = new Replica();
        replica.Apply(new FormatRaise(format));
        replica.Apply(new QueueConfigure(Name, settings));
        return replica;
    }

    private static NewMessage Message(int bytes) => new(new byte[bytes], 0, 0, null, []);

    private static NewMessage Any(Random random) => Message(random.Next(1, random.Next(4) == 0 ? 130 : 12)) with
    {
        Priority = (byte)(4 * random.Next(3)),
        DelayMs = random.Next(3) == 0 ? random.Next(1, 60) : 0,
    };

    private static List<QueueMessage> Waiting(Replica replica)
    {
        var queue = replica.State.Queues.Get(Name)!;
        return [.. queue.Browse(MessageState.Ready).Concat(queue.Browse(MessageState.Delayed)).OrderBy(
            each => each.Id)];
    }

    private sealed record Item(long Id, byte Priority, long Size, bool IsNew);
}
