using MudBlazor;

namespace Quorate.Dashboard.Hosting;

/// <summary>Deletes keys so that it can be undone: each comes back unless somebody has written it anew, and lives no longer than it would have.</summary>
public sealed class KeyDeletion(ISnackbar snackbar, Text text, TimeProvider time)
{
    private List<Deleted> _deleted = [];

    /// <exception cref="QuorateException">The key is gone, or has another revision than that which was seen.</exception>
    public async Task DeleteAsync(QuorateClient client, KeyView seen, string? reason)
    {
        // Lists leave large values out, and only the cluster knows how much time is left.
        var whole = seen is { Truncated: false, ExpiresAt: null } ? seen : await client.GetKeyAsync(seen.Key);
        var readAt = time.GetTimestamp();
        await client.DeleteKeyAsync(seen.Key, seen.Revision, reason);
        _deleted.Add(new Deleted(client, whole, readAt));
    }

    /// <summary>Offers to undo what was deleted since the last offer.</summary>
    public void OfferUndo()
    {
        (var deleted, _deleted) = (_deleted, []);
        if (deleted.Count > 0)
        {
            snackbar.Add(text["Kv.DeletedNote", NameOf(deleted)], MudBlazor.Severity.Normal, note =>
            {
                (note.Action, note.DuplicatesBehavior) = (text["Kv.TakeBack"], SnackbarDuplicatesBehavior.Allow);
                note.OnClick = _ => UndoAsync(deleted);
            });
        }
    }

    private async Task UndoAsync(List<Deleted> deleted)
    {
        var restored = new List<Deleted>();
        foreach (var each in deleted)
        {
            var key = each.Key;
            long? ttlMs = key.ExpiresInMs is { } left ? Math.Max(1, left - (long)time.GetElapsedTime(each.ReadAt).TotalMilliseconds) : null;
            if (await Failures.OfAsync(() => each.Client.PutKeyAsync(key.Key, key.Value, ifRevision: 0, ttlMs, sessionId: key.SessionId), text) is { } failure)
            {
                snackbar.Add(text["Kv.NotTakenBack", key.Key, failure]);
            }
            else
            {
                restored.Add(each);
            }
        }

        if (restored.Count > 0)
        {
            snackbar.Add(text["Kv.TakenBack", NameOf(restored)]);
        }
    }

    private string NameOf(List<Deleted> keys) => keys is [var only] ? only.Key.Key : text["Kv.Several", keys.Count];

    private sealed record Deleted(QuorateClient Client, KeyView Key, long ReadAt);
}
