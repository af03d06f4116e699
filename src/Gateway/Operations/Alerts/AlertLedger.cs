using System.Collections.Concurrent;
using System.Collections.Immutable;
using Quorate.Gateway.Archive;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Records;

namespace Quorate.Gateway.Alerts;

/// <summary>An alert as gateways share it.</summary>
/// <param name="Gateway">Who judges it and tells of it: the one that noticed it, as long as that one lives.</param>
/// <param name="Told">The state that each channel knows of; pending for one that could not be reached.</param>
internal sealed record AlertRecord(AlertView View, string Gateway, ImmutableDictionary<string, string> Told);

/// <summary>
/// The alerts of a region, in the replicated state. Every change is a compare-and-set, so that one gateway makes it. What the cluster does not take, as without a quorum, holds at
/// this gateway alone until it does.
/// </summary>
internal sealed class AlertLedger(ClusterClient cluster)
{
    public static readonly SharedRecords<AlertRecord> Alerts = new("alert/");
    public static readonly SharedRecords<SilenceView> Silences = new("silence/");

    private readonly ConcurrentDictionary<string, Shared<AlertRecord>> _unsaved = [];

    public static string NameOf(string rule, string? subject) => RecordRow.KeyOf($"{rule} {subject}");

    public Dictionary<string, Shared<AlertRecord>> Read() => _unsaved.UnionBy(Alerts.Read(cluster), alert => alert.Key).ToDictionary();

    public bool IsUnsaved(string name) => _unsaved.ContainsKey(name);

    /// <summary>Tells until when nobody is told of an alert.</summary>
    public Func<AlertView, DateTimeOffset?> Silenced(DateTimeOffset now)
    {
        var silences = Silences.Read(cluster).Values.Select(silence => silence.Value).Where(silence => silence.Until > now).ToLookup(silence => silence.Rule);
        return alert => silences[alert.Rule].Where(silence => silence.Subject is null || silence.Subject == alert.Problem.Subject).Max(silence => (DateTimeOffset?)silence.Until);
    }

    /// <param name="alert">Null deletes it.</param>
    /// <returns>False when somebody else changed it first.</returns>
    public async Task<bool> SaveAsync(string name, AlertRecord? alert, long revision, CancellationToken cancel)
    {
        var saved = await Alerts.TryPutAsync(cluster, name, alert, revision, cancel);
        if (saved is null && alert is not null)
        {
            _unsaved[name] = new(alert, revision);
        }
        else
        {
            _unsaved.TryRemove(name, out _);
        }

        return saved != false;
    }
}
