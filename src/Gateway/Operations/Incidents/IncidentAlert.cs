using System.Text.Json.Serialization;
using Quorate.Gateway.Operations.Health.Rules;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>An alert in a stored incident. Its view has the values with which it fired, and its peak.</summary>
/// <param name="Version">Counts the changes of the alert, so that gateways can merge their copies without comparing clocks.</param>
internal sealed record IncidentAlert(AlertView View, int Version = 0)
{
    private const int MaxRepairs = 10;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JobErrors? Errors { get; init; }

    /// <summary>The latest actions on the alert's object, oldest first.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<IncidentEntry>? Repairs { get; init; }

    /// <summary>The measurements at its peak, and the documents of the whole alert.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AlertEvidence? Evidence { get; init; }

    /// <summary>When its problem last became worse, which ends the earlier acknowledgements.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? RaisedAt { get; init; }

    /// <summary>Null until a scan has read them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<AlertPrefix>? Prefixes { get; init; }

    /// <summary>If both have the same version, the other's view is kept.</summary>
    public IncidentAlert Merge(IncidentAlert other)
    {
        IncidentAlert[] copies = [other, this];
        var newest = copies.MaxBy(copy => (copy.Version, copy.View.ResolvedAt is not null))!;
        var repairs = copies.SelectMany(copy => copy.Repairs ?? []).DistinctBy(repair => (repair.Event.At, repair.Event.Message))
            .OrderBy(repair => repair.Event.At).ThenBy(repair => repair.Event.Message, StringComparer.Ordinal)
            .TakeLast(MaxRepairs).ToList();
        var evidence = copies.Select(copy => copy.Evidence).OfType<AlertEvidence>().ToList();
        var documents = evidence.SelectMany(each => each.Documents).DistinctBy(each => each.ConflictId)
            .OrderBy(each => each.Key, StringComparer.Ordinal).ThenBy(each => each.ConflictId, StringComparer.Ordinal)
            .Take(ConflictRules.MaxDocuments);
        return newest with
        {
            View = newest.View with
            {
                Peak = AlertOutcome.Worst(View.Problem, View.Peak, other.View.Peak),
                AcknowledgedBy = new[] { newest, this, other }.Where(copy => copy.RaisedAt == newest.RaisedAt)
                    .Select(copy => copy.View.AcknowledgedBy).FirstOrDefault(account => account is not null),
            },
            Errors = copies.Select(copy => copy.Errors).OfType<JobErrors>()
                .OrderBy(errors => (errors.Version, errors.Failed)).ThenBy(errors => errors.Encrypted, StringComparer.Ordinal)
                .LastOrDefault(),
            Repairs = repairs.Count == 0 ? null : repairs,
            Evidence = evidence.MaxBy(each => each.At) is { } latest ? latest with { Documents = [.. documents] } : null,
            Prefixes = other.Prefixes ?? Prefixes,
        };
    }
}

/// <summary>The most frequent errors that a job queue has had during an alert.</summary>
/// <param name="Failed">The most jobs that had failed at one time.</param>
/// <param name="Policy">The system's option <c>payloads</c> at that time. It applies if no later one is known.</param>
/// <param name="Encrypted">The errors are payloads, so files, backups and the archive have them only in this form.</param>
internal sealed record JobErrors(double Failed, string? Policy, string Encrypted, int Version = 0)
{
    /// <summary>The start of the wave that they belong to; null if they are those of all failed jobs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Since { get; init; }
}
