using System.Text;
using Quorate.Core.Clocks;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;

namespace Quorate.Gateway.Tests.Regions.Model;

/// <summary>
/// A region's state machine, with its real outbox and inbox, in virtual time. A list is the fake coordinator.
/// </summary>
internal sealed class ModelRegion
{
    public static readonly string[] Names = ["ap", "eu", "us"];

    private readonly Func<long> _clock;
    private readonly long _session;
    private HlcTimestamp _time;

    public ModelRegion(string name, Func<long> clock, bool hasGuard = false, int? format = null, bool isRegion = true)
    {
        Name = name;
        _clock = clock;
        Apply(new FormatRaise(format ?? FormatTable.Newest));
        if (!isRegion)
        {
            return;
        }

        Apply(new RegionConfigure(new RegionSettings(name, Names, "eu", DeletionGuardShare: hasGuard ? 0.3 : 1, DeletionGuardMinimum: 1)));
        Apply(new BlobsAdopt(1));
        _session = Assert.IsType<ExchangeResult.OutboxStanding>(Apply(new OutboxBegin(name, LeaseMs: 1000))).Session;
    }

    public string Name { get; }

    public ClusterState State { get; private set; } = new();

    /// <summary>The changes that have reached the coordinator, in order.</summary>
    public List<ChangeEvent> Sent { get; } = [];

    public static string Text(ReadOnlyMemory<byte> json) => Encoding.UTF8.GetString(json.Span);

    /// <summary>Delivers every change, and completes every blob transfer.</summary>
    public static void Exchange(params ModelRegion[] regions)
    {
        for (var hasMoved = true; hasMoved;)
        {
            hasMoved = false;
            foreach (var region in regions)
            {
                foreach (var origin in regions.Where(origin => origin != region))
                {
                    hasMoved |= region.Pull(origin, int.MaxValue);
                }

                hasMoved |= region.Push(int.MaxValue);
                region.CompleteArrivals();
            }
        }
    }

    public CommandResult Apply(Command command)
    {
        _time = HlcTimestamp.After(_time, _clock());
        var data = CommandCodec.Encode(new CommandEnvelope(default, command));
        return State.Apply(new Entry(new Term(1), State.AppliedIndex.Next, _time, EntryKind.Command, data), [], out _);
    }

    /// <returns>False if nothing was waiting.</returns>
    public bool Push(int max)
    {
        var taken = Assert.IsType<ExchangeResult.OutboxTaken>(Apply(new OutboxTake(_session, max, long.MaxValue))).Changes;
        Sent.AddRange(taken);
        Apply(new OutboxAck(_session, Sent.Count, []));
        return taken.Count > 0;
    }

    /// <returns>False if nothing was waiting.</returns>
    public bool Pull(ModelRegion origin, int max)
    {
        var after = (int)State.Inbox.Get(origin.Name).Position;
        var changes = origin.Sent.Skip(after).Take(max).ToList();
        Assert.IsType<ExchangeResult.InboxApplied>(Apply(new InboxApply(origin.Name, after, after + changes.Count, changes)));
        return changes.Count > 0;
    }

    public void CompleteArrivals()
    {
        foreach (var arrival in State.Blobs.Arrivals.ToList())
        {
            Apply(new BlobArrive(arrival.Id, arrival.Number, 0, arrival.Content.Chunks.Count));
        }
    }

    public void RestartFromSnapshot()
    {
        var restored = StateSnapshot.Read(State.Freeze().Records());
        Assert.Equal((State.Freeze().Hash(), State.Bytes), (restored.Freeze().Hash(), restored.Bytes));
        State = restored;
    }

    public string? Value(string collection, string key) =>
        State.Documents.Get(collection)?.Get(key) is { } document ? Text(document.Value) : null;

    /// <summary>Everything that must be equal in all regions once they have exchanged their changes.</summary>
    public List<string> Contents()
    {
        var lines = new List<string>();
        foreach (var collection in State.Documents.Range(""))
        {
            lines.Add($"{collection.Name} {collection.Strategy} {collection.CreatedAt} {State.Documents.DiscardsLosers(collection)}");
            lines.AddRange(collection.Range("").Select(document => $"{document.Key} {document.Rev} {Text(document.Value)} {document.Clock}"));
        }

        foreach (var conflict in State.Regions.Conflicts.All())
        {
            lines.Add($"{conflict.Id} {conflict.Collection} {conflict.Key} {conflict.Status} {conflict.Settlements.Count}");
        }

        lines.AddRange(State.Blobs.Range("").Select(blob => $"{blob.Id} {blob.Sha256}"));
        return lines;
    }
}
