using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Replication;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>What is shown of the versions of a document, and how it becomes something else.</summary>
public sealed partial class DocumentTable
{
    /// <summary>A change made here: it has seen what was there and takes its place.</summary>
    /// <param name="before">What was there.</param>
    private void Write(
        DocumentCollection collection, string key, VersionSet before, DocumentVersion version, Settlement? settlement, in ApplyContext context)
    {
        var existed = collection.Get(key) is not null;
        _hidden.Cover(collection.Name, key);
        Replace(collection, key, before, VersionSet.Of(version), context);
        settlement = regions.Rules.Keep(settlement);
        if (settlement is not null)
        {
            regions.Conflicts.Settle(collection.Name, key, settlement, version, context);
        }

        var kind = version.IsDeletion ? ChangeKind.Delete : existed ? ChangeKind.Update : ChangeKind.Create;
        if (regions.Settings is { } settings)
        {
            regions.Offer(
                new ChangeEvent(
                    Origin: settings.Self,
                    Number: 0,
                    Kind: kind,
                    At: version.At,
                    Collection: collection.Name,
                    Strategy: collection.Strategy,
                    StrategyAt: collection.CreatedAt,
                    Key: key,
                    Version: version,
                    Settlement: settlement),
                context);
        }
    }

    private Settlement? Overwriting(DocumentCollection collection, string key, VersionSet versions)
    {
        if (!versions.IsConflict)
        {
            return null;
        }

        var id = Conflict.IdOf(collection.Name, key, versions);
        var reason = regions.Conflicts.KeepsLosers && AreManifests(collection.Name) ? Settlement.BlobsKeptReason : null;
        return new Settlement(id, collection.Strategy, SettlementKind.Overwritten, versions.Versions, Reason: reason);
    }

    private static ChangeEvent ChangeOf(string self, DocumentCollection collection, ChangeKind kind, HlcTimestamp at) =>
        new(self, 0, kind, at, collection.Name, collection.Strategy, collection.CreatedAt);

    private void Replace(DocumentCollection collection, string key, VersionSet before, VersionSet after, in ApplyContext context)
    {
        // Where there are no other regions nobody can come with an older version: a deletion need not be remembered.
        var needsDeletions = regions.Settings is not null && regions.Rules.RemembersDeletions;
        collection.Keep(key, !needsDeletions && after.IsDeletion ? VersionSet.Empty : after);
        Show(collection, key, before, after, context);
        regions.Conflicts.Changed(collection, key, before, after, context);
        regions.Remember(collection.Name, key, before, after);
        var origin = regions.Forks == ForkNames.ByVersion ? collection.KeyOfCopy(key) : ForksByPosition.OriginOf(key);
        if (origin is not null && collection.Strategy == ConflictStrategy.Fork && collection.Versions(origin) is { IsConflict: true } others)
        {
            Show(collection, origin, others, others, context);
        }
    }

    /// <summary>Brings what can be read in line with the versions, and tells followers.</summary>
    private void Show(DocumentCollection collection, string key, VersionSet before, VersionSet versions, in ApplyContext context)
    {
        if (AreManifests(collection.Name))
        {
            ShowManifest(collection, key, versions, context);
            return;
        }

        if (versions.Single is { } only && !collection.HasForks)
        {
            Show(collection, key, key, only, context);
            return;
        }

        var shown = Shown(collection, key, versions);
        foreach (var old in ForksOf(collection, key, before).Prepend(key))
        {
            var mine = old != key || collection.ForkOf(key) is null;
            if (mine && collection.Get(old) is { } gone && shown.TrueForAll(item => item.Key != old))
            {
                Hide(collection, old, versions.IsEmpty ? gone.Rev : versions.Latest.Rev, context);
            }
        }

        foreach (var (name, version) in shown)
        {
            Show(collection, key, name, version, context);
        }
    }

    /// <param name="name">The key, or that of a fork.</param>
    private void Show(DocumentCollection collection, string key, string name, DocumentVersion version, in ApplyContext context)
    {
        var current = collection.Get(name);
        if (current?.Rev != version.Rev)
        {
            var document = version.ToDocument(name, sync.Next);
            sync.Append(SyncEntry.Of(collection.Name, document, current is null ? SyncOperation.Insert : SyncOperation.Update), context);
            collection.Set(document, name == key ? null : key);
            Changes.Written(collection.Name, name);
        }
        else if (name == key && collection.ForkOf(name) is not null)
        {
            // What was a copy is a document of its own now, and looks the same.
            collection.Set(current);
        }
    }

    private void Hide(DocumentCollection collection, string name, string rev, in ApplyContext context)
    {
        collection.Remove(name);
        var at = regions.Seen > context.Time ? regions.Seen : context.Time;
        sync.Append(new SyncEntry(sync.Next, at, SyncOperation.Delete, collection.Name, name, rev), context);
        Changes.Deleted(collection.Name, name, rev, context);
    }

    /// <summary>The forks of a key that are shown.</summary>
    /// <param name="before">The versions of which they were made.</param>
    private IEnumerable<string> ForksOf(DocumentCollection collection, string key, VersionSet before) => regions.Forks == ForkNames.ByPosition
        ? ForksByPosition.Of(collection, key)
        : before.Versions.Select(version => Forks.NameOf(key, version)).Where(name => collection.ForkOf(name) == key);

    /// <summary>What the strategy makes of the versions: the documents to be read, by key.</summary>
    private List<(string Key, DocumentVersion Version)> Shown(DocumentCollection collection, string key, VersionSet versions)
    {
        if (collection.Strategy == ConflictStrategy.Fork && versions.IsConflict)
        {
            return regions.Forks == ForkNames.ByPosition ? ForksByPosition.Shown(collection, key, versions) : Forked(collection, key, versions);
        }

        return versions.IsEmpty || versions.Latest.IsDeletion ? [] : [(key, versions.Latest)];
    }
}
