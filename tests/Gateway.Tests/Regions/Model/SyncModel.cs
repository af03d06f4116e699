using System.Text;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Tests.Regions.Model;

/// <summary>
/// Three regions and their clients, driven by one seed. Every write has a value of its own. The model notes a value as seen when a
/// client replaces it knowingly. At the end, every other value must be readable or in the conflict log.
/// </summary>
internal sealed class SyncModel
{
    private static readonly string[] Collections = ["a", "b"];
    private static readonly string[] Keys = ["k", "l", "m"];

    private readonly Random _random;
    private readonly ModelRegion[] _regions;
    private readonly List<ModelFollower> _followers;
    private readonly List<ModelUploader> _uploaders = [];
    private readonly List<ReadConflict> _read = [];
    private readonly HashSet<string> _cut = [];
    private readonly HashSet<string> _unseen = [];
    private readonly HashSet<string> _manual = [];
    private readonly HashSet<string> _droppedAsManual = [];
    private readonly Dictionary<string, int> _counts;
    private long _nowMs = 1_000_000;
    private int _values;

    /// <param name="counts">Receives how often each notable outcome occurred.</param>
    public SyncModel(int seed, Dictionary<string, int> counts)
    {
        _random = new Random(seed);
        _counts = counts;
        _regions = [.. ModelRegion.Names.Select(name => NewRegion(name, hasGuard: seed % 2 == 0))];
        _followers = [.. _regions.SelectMany(region => Collections.Select(collection => new ModelFollower(region, collection)))];
    }

    public void Play(int steps)
    {
        for (var step = 0; step < steps; step++)
        {
            _nowMs += _random.Next(20);
            Step(Any(_regions), Any(Collections));
        }

        Settle();
        Assert.All(_regions, region => Assert.Equal(_regions[0].Contents(), region.Contents()));
        Assert.Empty(_unseen.Except(KeptValues(_regions[0])));
        Assert.All(_manual, name => Assert.Equal(ConflictStrategy.Manual, _regions[0].State.Documents.Get(name)?.Strategy));
        Assert.All(_regions, ModelUploader.AssertEachBlobIsOneUpload);
        _followers.ForEach(follower => follower.CatchUpAndCheck(limit: 2));

        // A drop that has seen everything leaves nothing.
        Array.ForEach(Collections, name => _regions[0].Apply(new CollectionDrop(name)));
        Settle(refuses: false);
        Assert.All(_regions, region => Assert.Empty(region.State.Documents.Range("")));
    }

    private static IEnumerable<string> ValuesOf(IEnumerable<DocumentVersion> versions) =>
        versions.Where(version => !version.IsDeletion).Select(version => ModelRegion.Text(version.Value!.Value));

    private static IEnumerable<string> KeptValues(ModelRegion region)
    {
        var documents = region.State.Documents.Range("").SelectMany(collection => collection.Range(""));
        var conflicts = region.State.Regions.Conflicts.All().Select(conflict => ConflictViews.Of(region.State, conflict)).ToList();
        var settlements = conflicts.SelectMany(conflict => conflict.Settlements).ToList();
        var versions = conflicts.SelectMany(conflict => conflict.Versions)
            .Concat(settlements.SelectMany(each => each.EarlierVersions));
        var logged = versions.Select(version => version.Value).Concat(settlements.Select(settlement => settlement.Value));
        return documents.Select(document => ModelRegion.Text(document.Value))
            .Concat(logged.Select(value => value?.GetRawText() ?? ""));
    }

    private ModelRegion NewRegion(string name, bool hasGuard)
    {
        var skewMs = _random.Next(-200, 200);
        return new ModelRegion(name, () => _nowMs + skewMs, hasGuard);
    }

    private void Step(ModelRegion region, string collection)
    {
        switch (_random.Next(100))
        {
            case < 22:
                Write(region, collection, NewValue());
                break;
            case < 28:
                Write(region, collection, value: null);
                break;
            case < 34:
                Create(region, collection);
                break;
            case < 36:
                Drop(region, collection);
                break;
            case < 42:
                ReadAConflict(region);
                break;
            case < 50 when _read.Count > 0:
                Decide(region, Any(_read));
                break;
            case < 53:
                LetGo(region, collection, refuses: _random.Next(2) == 0, max: _random.Next(1, 4));
                break;
            case < 61:
                Upload(region);
                break;
            case < 66:
                Any(_followers).Pull(limit: _random.Next(1, 4));
                break;
            case < 68:
                Any(_followers).CatchUpAndCheck(limit: 3);
                break;
            case < 69:
                region.RestartFromSnapshot();
                break;
            case < 70:
                region.Apply(new InboxMerge([.. Any(_regions).State.Documents.ExportChanges()]));
                break;
            case < 73:
                _cut.SymmetricExceptWith([region.Name]);
                break;
            default:
                Replicate(region);
                break;
        }
    }

    private void Write(ModelRegion region, string name, string? value)
    {
        var existing = region.State.Documents.Get(name)?.Range("").Select(document => document.Key) ?? [];
        var key = Any([.. Keys, .. existing]);
        var before = region.Value(name, key);
        var result = region.Apply(value is null
            ? new DocumentDelete(name, key, null, region.Name)
            : new DocumentPut(name, key, null, region.Name, Encoding.UTF8.GetBytes(value)));
        if (result is DocumentResult.Written or DocumentResult.Deleted)
        {
            Acknowledge(value, replaced: before);
        }
    }

    private void Create(ModelRegion region, string name)
    {
        var strategy = Any(Enum.GetValues<ConflictStrategy>());
        var create = new CollectionCreate(name, strategy) { Losers = Any(Enum.GetValues<LoserPolicy>()) };
        if (region.Apply(create) is DocumentResult.CollectionReady { Created: true }
            && strategy == ConflictStrategy.Manual
            && !_droppedAsManual.Contains(name))
        {
            _manual.Add(name);
        }
    }

    private void Drop(ModelRegion region, string name)
    {
        if (region.State.Documents.Get(name) is not { } collection)
        {
            return;
        }

        _unseen.ExceptWith(ValuesOf(collection.AllVersions().SelectMany(pair => pair.Value.Versions)));
        if (collection.Strategy == ConflictStrategy.Manual)
        {
            _manual.Remove(name);
            _droppedAsManual.Add(name);
        }

        Count(region.Apply(new CollectionDrop(name)));
    }

    private void ReadAConflict(ModelRegion region)
    {
        var conflicts = region.State.Regions.Conflicts.All().Where(conflict => Collections.Contains(conflict.Collection)).ToList();
        if (conflicts.Count > 0 && Any(conflicts) is { } conflict
            && region.State.Documents.Get(conflict.Collection) is { } collection)
        {
            _read.Add(new ReadConflict(conflict.Id, DocumentTable.RevOf(collection, conflict.Key), region.Value(collection.Name, conflict.Key)));
        }
    }

    private static void CheckPreview(
        ModelRegion region, CommandResult result, ConflictView? view, IReadOnlyList<ConflictWrite>? writes)
    {
        if (result is RegionResult.ConflictSettled)
        {
            Assert.NotNull(writes);
            Assert.All(writes, write => Assert.Equal(write.Value?.GetRawText(), region.Value(view!.Collection, write.Key)));
        }
    }

    /// <summary>A client acts on what it read, possibly long ago, in another region, or for the second time.</summary>
    private void Decide(ModelRegion region, ReadConflict read)
    {
        var preview = region.State.Regions.Conflicts.Get(read.Id) is { } known
            ? ConflictViews.Of(region.State, known)
            : null;
        if (_random.Next(4) == 0)
        {
            var undone = region.Apply(new ConflictUndo(read.Id));
            Count(undone);
            CheckPreview(region, undone, preview, preview?.UndoWrites);
            return;
        }

        var choice = Any(Enum.GetValues<ConflictChoice>());
        var value = NewValue();
        var rev = _random.Next(2) == 0 ? read.Rev : null;
        var result = region.Apply(new ConflictResolve(read.Id, choice, Any(ModelRegion.Names), Encoding.UTF8.GetBytes(value), rev));
        if (choice == ConflictChoice.Fork)
        {
            CheckPreview(region, result, preview, preview?.ForkWrites);
        }

        Count(result);
        if (result is RegionResult.ConflictSettled)
        {
            Acknowledge(choice == ConflictChoice.Value ? value : null, replaced: rev is null ? null : read.Value);
        }
    }

    private bool LetGo(ModelRegion region, string collection, bool refuses, int max)
    {
        var result = region.Apply(refuses ? new DeletionGuardRefuse(collection, max) : new DeletionGuardRelease(collection, max));
        Count(result);
        return result is RegionResult.DeletionGuardMoved;
    }

    private void Upload(ModelRegion region)
    {
        if (_uploaders.Count < 3 && _random.Next(2) == 0)
        {
            var target = _random.Next(3) == 0 ? region : _regions[0];
            _uploaders.Add(new ModelUploader(target, "blob", (ulong)_random.Next(1, 4)));
        }

        if (_uploaders.Count > 0 && Any(_uploaders) is { } uploader && !uploader.SendPart())
        {
            _uploaders.Remove(uploader);
            Count(uploader.HasCompleted ? "UploadCompleted" : "UploadRefused");
            Array.ForEach(_regions, ModelUploader.AssertEachBlobIsOneUpload);
        }
    }

    private void Replicate(ModelRegion region)
    {
        if (_cut.Contains(region.Name))
        {
            return;
        }

        region.Pull(Any([.. _regions.Where(other => other != region)]), _random.Next(1, 8));
        region.Push(_random.Next(8));
        region.CompleteArrivals();
    }

    private void Settle(bool refuses = true)
    {
        for (var hasHeld = true; hasHeld;)
        {
            ModelRegion.Exchange(_regions);
            hasHeld = false;
            foreach (var region in _regions)
            {
                foreach (var guard in region.State.Regions.DeletionGuards.Active.ToList())
                {
                    hasHeld |= LetGo(region, guard.Collection, refuses && _random.Next(3) == 0, int.MaxValue);
                }
            }
        }
    }

    private void Acknowledge(string? value, string? replaced)
    {
        _unseen.Remove(replaced ?? "");
        if (value is not null)
        {
            _unseen.Add(value);
        }
    }

    private void Count(object outcome)
    {
        var name = outcome as string ?? outcome.GetType().Name;
        _counts[name] = _counts.GetValueOrDefault(name) + 1;
    }

    private string NewValue() => $"{++_values}";

    private T Any<T>(IReadOnlyList<T> items) => items[_random.Next(items.Count)];

    private sealed record ReadConflict(string Id, string Rev, string? Value);
}
