using System.Diagnostics;
using Quorate.Core.StateMachine.Kv;

namespace Quorate.Server.Primitives.Kv;

/// <summary>Revisions of keys in the words of the contract.</summary>
internal static class KvViews
{
    /// <summary>Bytes of the largest value that a list of revisions or a watch carries.</summary>
    public const int PreviewBytes = 64 * 1024;

    /// <param name="preview">Whether a value of more than <see cref="PageQuery.PreviewBytes"/> is left out, as in lists.</param>
    public static KeyView Of(KvItem item, bool preview, LeaseCalendar calendar)
    {
        var truncated = preview && item.Value.Length > PageQuery.PreviewBytes;
        return new KeyView(
            item.Key,
            truncated ? null : JsonElement.Parse(item.Value.Span),
            item.Revision,
            item.CreateRevision,
            item.Version,
            Times.Of(item.ModifiedAt),
            Times.Of(item.ExpiresAt, calendar),
            item.Value.Length,
            truncated,
            SessionId: SessionIds.Text(item.Session));
    }

    /// <param name="preview">Whether a value of more than <see cref="PreviewBytes"/> is left out.</param>
    public static KeyRevisionView Of(KvRevision revision, bool preview)
    {
        var truncated = preview && revision.Value.Length > PreviewBytes;
        return new KeyRevisionView(
            revision.Revision,
            Change(revision.Change),
            Times.Of(revision.At),
            truncated || revision.Change != KvChange.Put ? null : JsonElement.Parse(revision.Value.Span),
            revision.Version,
            revision.Value.Length,
            revision.Reason,
            truncated) { Permanent = revision.IsPermanent };
    }

    public static KvWatchChange Of(StateEvent.KvChanged change, LeaseCalendar calendar) => new(
        change.Key, change.Revision, Change(change.Change), change.Item is { } item ? OfWatched(item, calendar) : null, change.Reason);

    /// <summary>A key with its value, if that is no larger than <see cref="PreviewBytes"/>.</summary>
    public static KeyView OfWatched(KvItem item, LeaseCalendar calendar) =>
        Of(item, preview: item.Value.Length > PreviewBytes, calendar);

    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.KvWritten written => new("kv_written", new { written.Revision, written.Created }),
        CommandResult.KvDeleted deleted => new("kv_deleted", new { deleted.Revision }),
        _ => null,
    };

    private static string Change(KvChange change) => change switch
    {
        KvChange.Put => KeyChangeKinds.Put,
        KvChange.Deleted => KeyChangeKinds.Deleted,
        KvChange.Expired => KeyChangeKinds.Expired,
        _ => throw new UnreachableException(change.ToString()),
    };
}
