using System.Collections.Immutable;
using Quorate.Gateway.Operations.Health;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Alerts;

internal sealed record PendingAcknowledgement(string AlertId, string By, DateTimeOffset At);

/// <param name="Silence">Null if the silence was deleted.</param>
/// <param name="ReplacesUntil">The latest end of this silence that the gateway knew. One that lasts longer was set at another gateway, and stays.</param>
internal sealed record PendingSilence(SilenceView? Silence, DateTimeOffset ReplacesUntil);

/// <summary>Acknowledgements and silences that the cluster has not stored yet, by record name. They apply at this gateway and survive its restart.</summary>
internal sealed class PendingAlertChanges(AlertFiles files, TimeProvider time)
{
    /// <summary>For acknowledgements and for silences.</summary>
    public const int MaxPending = 1000;

    /// <summary>A gateway that restarts in an outage detects it as a new alert. An acknowledgement of at most this age still applies to that alert.</summary>
    private static readonly TimeSpan SameOutage = TimeSpan.FromHours(1);

    private readonly DateTimeOffset _startedAt = time.GetUtcNow();

    private readonly LocalCopy<ImmutableDictionary<string, PendingAcknowledgement>> _acknowledgements =
        files.Open("pending-acknowledgements", ImmutableDictionary<string, PendingAcknowledgement>.Empty);

    private readonly LocalCopy<ImmutableDictionary<string, PendingSilence>> _silences =
        files.Open("pending-silences", ImmutableDictionary<string, PendingSilence>.Empty);

    public ImmutableDictionary<string, PendingAcknowledgement> Acknowledgements => _acknowledgements.Value;

    public ImmutableDictionary<string, PendingSilence> Silences => _silences.Value;

    /// <exception cref="RefusedRequestException">Too many are pending.</exception>
    public void Acknowledge(AlertView alert, string by) => _acknowledgements.Update(
        all => Add(all, AlertLedger.NameOf(alert.Rule, alert.Problem.Subject), new PendingAcknowledgement(alert.Id, by, time.GetUtcNow())));

    /// <param name="silence">Null deletes the silence.</param>
    /// <param name="replaced">The silence with this id that applies now.</param>
    /// <exception cref="RefusedRequestException">Too many are pending.</exception>
    public void SetSilence(string id, SilenceView? silence, SilenceView? replaced) => _silences.Update(all => Add(
        all, id, new PendingSilence(silence, new[] { silence?.Until, replaced?.Until, all.GetValueOrDefault(id)?.ReplacesUntil }.Max() ?? default)));

    /// <summary>The pending acknowledgement of this occurrence of a problem. Gateways without a quorum can give one occurrence different ids.</summary>
    /// <param name="isUnsaved">Whether only this gateway has the alert.</param>
    public PendingAcknowledgement? Of(string name, AlertView alert, bool isUnsaved) =>
        Acknowledgements.GetValueOrDefault(name) is { } pending && (pending.AlertId == alert.Id
            || (alert.State == AlertStates.Firing && alert.Problem.Since - pending.At <= (isUnsaved && pending.At < _startedAt ? SameOutage : TimeSpan.Zero)))
            ? pending
            : null;

    /// <summary>Removes a change, unless a newer one has replaced it.</summary>
    public void Remove(string name, PendingAcknowledgement done) =>
        _acknowledgements.Update(all => all.GetValueOrDefault(name) == done ? all.Remove(name) : all);

    /// <inheritdoc cref="Remove(string, PendingAcknowledgement)"/>
    public void Remove(string id, PendingSilence done) => _silences.Update(all => all.GetValueOrDefault(id) == done ? all.Remove(id) : all);

    private static ImmutableDictionary<string, T> Add<T>(ImmutableDictionary<string, T> all, string name, T change) =>
        all.Count < MaxPending || all.ContainsKey(name) ? all.SetItem(name, change) : throw new RefusedRequestException(new ProblemResult(
            ApiProblems.LimitReached, $"This gateway already holds {MaxPending} changes that await a quorum. Retry when the quorum has returned."));
}
