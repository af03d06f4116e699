using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>
/// Protects the changes that a region had replicated before it lost them. The region takes a new <see cref="WriterId"/>,
/// so that its next writes are concurrent with the lost ones, and gets the lost ones back from the other regions.
/// </summary>
/// <remarks>
/// A restore and <c>refound</c> announce the loss. A region that starts with empty disks, or whose log backend was
/// restored, learns of it only from another region. What it has written until then moves to the new writer id.
/// </remarks>
internal sealed class RegionRecovery(
    RegionTable regions, DocumentTable documents, Outbox outbox, CoordinatorTable coordinator, NodeTable nodes)
{
    /// <summary>The cluster continues from a backup, or from the log of one node.</summary>
    public void Restored(in ApplyContext context)
    {
        if (SettingsIn(context) is not { } settings)
        {
            return;
        }

        RenameWriter(settings, context);
        if (settings.IsCoordinator)
        {
            coordinator.Doubt(settings, after: coordinator.Get(settings.Self)?.Received ?? 0);
        }
    }

    /// <summary>The coordinator has changes of this region with numbers that the outbox has never assigned.</summary>
    public void FoundOwnChanges(in ApplyContext context)
    {
        if (SettingsIn(context) is { IsCoordinator: false } settings && !regions.NeedsCopy)
        {
            RenameUnsent(settings, outbox.Changes, context);
        }
    }

    /// <summary>Checks whether a region reports a position that the coordinator's logs have never reached.</summary>
    public void Compare(string region, IReadOnlyList<OriginPosition> positions, in ApplyContext context)
    {
        if (TrustingIn(region, context) is { } settings
            && positions.Any(each => settings.Knows(each.Origin) && each.Number > ReceivedOf(each.Origin)))
        {
            RecoverCoordinator(settings, context);
        }
    }

    /// <summary>Checks whether a region has other changes than the coordinator's log under the same numbers.</summary>
    /// <returns>Whether it has.</returns>
    public bool CompareSessions(string region, IReadOnlyList<OriginPosition> positions, in ApplyContext context)
    {
        if (TrustingIn(region, context) is not { } settings
            || !coordinator.SessionStarts.Contradict(positions, settings.Self))
        {
            return false;
        }

        RecoverCoordinator(settings, context);
        return true;
    }

    /// <summary>A copy of the coordinator's state is complete.</summary>
    public void Copied(IReadOnlyList<OriginPosition> positions)
    {
        if (!regions.NeedsCopy)
        {
            return;
        }

        // A coordinator on an earlier log format rejects writer ids; see CoordinatorAnswers.CopyPositions.
        var isAccepted = positions.Any(position => position.Origin == regions.Self);
        regions.SetWriter(isAccepted ? regions.Writer : null, needsCopy: false);
    }

    private RegionSettings? SettingsIn(in ApplyContext context) =>
        context.Rules.RenamesRestoredWriters ? regions.Settings : null;

    /// <returns>Null unless this is the coordinator, and it has no reason yet to doubt the region's position.</returns>
    private RegionSettings? TrustingIn(string region, in ApplyContext context)
    {
        if (SettingsIn(context) is not { IsCoordinator: true } settings || region == settings.Self)
        {
            return null;
        }

        return settings.Knows(region) && coordinator.DoubtedAfter(region) is null ? settings : null;
    }

    private long ReceivedOf(string origin) => coordinator.Get(origin)?.Received ?? 0;

    private void RecoverCoordinator(RegionSettings settings, in ApplyContext context)
    {
        if (coordinator.Get(settings.Self) is not { } own)
        {
            RenameUnsent(settings, outbox.Changes, context);
            coordinator.Doubt(settings, after: 0);
            return;
        }

        var acknowledged = coordinator.AcknowledgedByAll(own, settings);
        if (own.Pruned > acknowledged)
        {
            // The log has overflowed, so any version can have been written since the loss.
            Rename(settings, documents.ExportChanges().Concat(outbox.Changes), keptDot: _ => 0, context);
        }
        else
        {
            RenameUnsent(settings, outbox.Changes.Concat(own.After(0)), context);
        }

        coordinator.Doubt(settings, after: Math.Min(acknowledged, own.Pruned));

        // The log has the versions with their former clocks, so the other regions must copy the state instead.
        coordinator.GoOnAfter(own, own.Received, settings, context);
    }

    private void RenameWriter(RegionSettings settings, in ApplyContext context)
    {
        var writer = WriterId.New(settings.Self, $"{nodes.Cluster} {context.Time}");
        regions.SetWriter(writer, needsCopy: !settings.IsCoordinator);
    }

    /// <param name="unsent">They include every change that this region has made since the loss.</param>
    private void RenameUnsent(RegionSettings settings, IEnumerable<ChangeEvent> unsent, in ApplyContext context) =>
        Rename(settings, unsent, keptDot: version => version.Dot - 1, context);

    /// <param name="keptDot">The last number before a version that is certainly from before the loss.</param>
    private void Rename(
        RegionSettings settings,
        IEnumerable<ChangeEvent> changes,
        Func<DocumentVersion, long> keptDot,
        in ApplyContext context)
    {
        var former = regions.Writer;
        RenameWriter(settings, context);

        // For each document, the last number that the former writer id keeps.
        var kept = changes.Where(change => !change.Again && change.Version?.Region == former)
            .GroupBy(change => (change.Collection, Key: change.Key!), change => keptDot(change.Version!))
            .Select(dots => (Document: dots.Key, Dot: dots.Min()))
            .ToList();
        foreach (var (document, dot) in kept)
        {
            documents.ReplaceVersions(
                document.Collection, document.Key, version => Renamed(version, former, dot), context);
        }

        var byDocument = kept.ToDictionary(each => each.Document, each => each.Dot);
        outbox.ReplaceChanges(change => change is { Key: { } key, Version: { } version } && byDocument.ContainsKey((change.Collection, key))
            ? change with { Version = Renamed(version, former, byDocument[(change.Collection, key)]) }
            : change);
    }

    private DocumentVersion Renamed(DocumentVersion version, string former, long keptDot)
    {
        if (version.Region != former || version.Dot <= keptDot)
        {
            return version;
        }

        var clock = version.Clock.Rename(former, regions.Writer);
        return version with { Region = regions.Writer, Clock = keptDot > 0 ? clock.Next(former, keptDot - 1) : clock };
    }
}
