namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>What fires or is pending, the worst first.</summary>
    public Task<Page<AlertView>> ListAlertsAsync(CancellationToken cancellation = default) => GetAsync<Page<AlertView>>(Routes.Alerts, cancellation);

    /// <summary>What was resolved, newest first.</summary>
    public Task<Page<AlertView>> ListAlertHistoryAsync(string? cursor = null, CancellationToken cancellation = default) =>
        GetAsync<Page<AlertView>>(WithQuery(Routes.AlertHistory, ("cursor", cursor)), cancellation);

    /// <summary>Says that the caller takes care of an alert.</summary>
    public Task<AlertView> AcknowledgeAlertAsync(string id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<AlertView>(Request(HttpMethod.Post, Routes.Acknowledge(id), reason: reason), cancellation);

    public Task<Page<AlertRuleView>> ListAlertRulesAsync(CancellationToken cancellation = default) => GetAsync<Page<AlertRuleView>>(Routes.AlertRules, cancellation);

    /// <summary>Creates a rule, or changes the members of one that are not null.</summary>
    public Task<AlertRuleView> PutAlertRuleAsync(string name, PutAlertRuleRequest rule, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<AlertRuleView>(Request(HttpMethod.Put, Routes.AlertRule(name), rule, reason), cancellation);

    /// <summary>Changes the members of a rule that are not null.</summary>
    public Task<AlertRuleView> UpdateAlertRuleAsync(
        string name, UpdateAlertRuleRequest change, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<AlertRuleView>(Request(HttpMethod.Put, Routes.AlertRule(name), change, reason), cancellation);

    /// <summary>Lists the metrics and labels that custom rules can use.</summary>
    public Task<Page<AlertMetricView>> ListAlertMetricsAsync(CancellationToken cancellation = default) =>
        GetAsync<Page<AlertMetricView>>(Routes.AlertMetrics, cancellation);

    /// <summary>Evaluates a custom rule against the current values and the last hour, without saving it.</summary>
    public Task<AlertPreview> GetAlertPreviewAsync(string expression, long forMs = 0, CancellationToken cancellation = default) =>
        GetAsync<AlertPreview>(WithQuery(Routes.AlertPreview, ("expression", expression), ("forMs", Text(forMs))), cancellation);

    /// <summary>Deletes a rule; one that is built in becomes what it was at first.</summary>
    public Task<DeletedResponse> DeleteAlertRuleAsync(string name, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(Request(HttpMethod.Delete, Routes.AlertRule(name), reason: reason), cancellation);

    /// <summary>
    /// Gives a built-in rule another threshold or delay for some objects, or turns it off for them.
    /// <see cref="ListAlertRulesAsync"/> lists the overrides.
    /// </summary>
    /// <param name="match">One of <see cref="AlertOverrideMatches"/>.</param>
    /// <param name="subject">As in <see cref="AlertOverrideView.Subject"/>.</param>
    /// <param name="dryRun">Reports the alerts that would end, and saves nothing.</param>
    public Task<AlertOverrideChange> PutAlertOverrideAsync(
        string rule, string match, string subject, PutAlertOverrideRequest request, bool dryRun = false,
        string? reason = null, CancellationToken cancellation = default) => SendAsync<AlertOverrideChange>(
        PutSettings(DryRun(Routes.AlertOverride(rule, match, subject), dryRun), request, reason), cancellation);

    /// <summary>Deletes an override. The next most specific override, or else the rule, then applies.</summary>
    public Task<DeletedResponse> DeleteAlertOverrideAsync(
        string rule, string match, string subject, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(
            Request(HttpMethod.Delete, Routes.AlertOverride(rule, match, subject), reason: reason), cancellation);

    public Task<Page<SilenceView>> ListSilencesAsync(CancellationToken cancellation = default) => GetAsync<Page<SilenceView>>(Routes.Silences, cancellation);

    /// <summary>Has nobody told of what a rule finds, for a while.</summary>
    public Task<SilenceView> SilenceAsync(SilenceRequest silence, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<SilenceView>(Request(HttpMethod.Post, Routes.Silences, silence, reason), cancellation);

    public Task<DeletedResponse> DeleteSilenceAsync(string id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(Request(HttpMethod.Delete, Routes.Silence(id), reason: reason), cancellation);

    public Task<Page<AlertChannelView>> ListAlertChannelsAsync(CancellationToken cancellation = default) => GetAsync<Page<AlertChannelView>>(Routes.AlertChannels, cancellation);

    /// <summary>Adds or replaces a notification channel. Requires an administrator.</summary>
    public Task<AlertChannelView> PutAlertChannelAsync(
        string name, PutAlertChannelRequest channel, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<AlertChannelView>(Request(HttpMethod.Put, Routes.AlertChannel(name), channel, reason), cancellation);

    /// <summary>Removes a notification channel that was added through the API. Requires an administrator.</summary>
    public Task<DeletedResponse> DeleteAlertChannelAsync(string name, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<DeletedResponse>(Request(HttpMethod.Delete, Routes.AlertChannel(name), reason: reason), cancellation);

    /// <summary>Sends a test notification to an address without saving it. The result contains the error, if any. Requires an administrator.</summary>
    public Task<AlertChannelView> TestNewAlertChannelAsync(PutAlertChannelRequest channel, CancellationToken cancellation = default) =>
        PostAsync<AlertChannelView>(Routes.TestNewChannel, channel, cancellation);

    /// <summary>Sends a message that says it is a test; the answer has the failure, if there was one.</summary>
    public Task<AlertChannelView> TestAlertChannelAsync(string name, CancellationToken cancellation = default) => PostAsync<AlertChannelView>(Routes.TestChannel(name), null, cancellation);
}
