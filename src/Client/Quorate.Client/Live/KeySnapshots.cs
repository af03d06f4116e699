using System.Text.Json;

namespace Quorate.Client;

/// <summary>
/// Completes the snapshots of one watch of keys, of which the gateway sends only the first page. The other keys are
/// listed a moment later, so some can be newer than the snapshot. Their changes up to that revision are then dropped,
/// so that no key goes back in time.
/// </summary>
internal sealed class KeySnapshots
{
    /// <summary>By topic, the revisions of the listed keys that were newer than their snapshot.</summary>
    private readonly Dictionary<string, Dictionary<string, long>> _newer = [];

    /// <param name="list">Reads the page of a prefix's keys at a cursor.</param>
    public async ValueTask<LiveMessage> CompleteAsync(
        LiveMessage message, Func<string, string?, Task<Page<KeyView>>> list)
    {
        if (message.Kind == LiveKinds.Delta && _newer.TryGetValue(message.Topic, out var newer))
        {
            return WithoutListedChanges(message, newer);
        }

        if (message.Kind != LiveKinds.Snapshot || !message.Topic.StartsWith(Topics.KvWatch, StringComparison.Ordinal))
        {
            return message;
        }

        _newer.Remove(message.Topic);
        var snapshot = PayloadOf(message);
        if (snapshot.Total <= snapshot.Items.Count)
        {
            return message;
        }

        var sent = snapshot.Items.Select(item => item.Key).ToHashSet();
        var listed = await Answers.AllAsync(cursor => list(message.Topic[Topics.KvWatch.Length..], cursor));

        // A key that was created after the snapshot arrives as a change.
        var rest = listed.Where(item => !sent.Contains(item.Key) && item.CreateRevision <= message.Version).ToList();
        _newer[message.Topic] = rest.Where(item => item.Revision > message.Version)
            .ToDictionary(item => item.Key, item => item.Revision);
        return With(message, new([.. snapshot.Items, .. rest], snapshot.Items.Count + rest.Count, []));
    }

    private static KvWatchPayload PayloadOf(LiveMessage message) =>
        message.Payload.Deserialize(ClientJson.Of<KvWatchPayload>())!;

    private static LiveMessage With(LiveMessage message, KvWatchPayload payload) =>
        message with { Payload = JsonSerializer.SerializeToElement(payload, ClientJson.Of<KvWatchPayload>()) };

    private LiveMessage WithoutListedChanges(LiveMessage message, Dictionary<string, long> newer)
    {
        if (newer.Values.All(revision => revision <= message.Version))
        {
            _newer.Remove(message.Topic);
        }

        var delta = PayloadOf(message);
        var changes = delta.Changes.Where(change => change.Revision > newer.GetValueOrDefault(change.Key));
        return With(message, delta with { Changes = [.. changes] });
    }
}
