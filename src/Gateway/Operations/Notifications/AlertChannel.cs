using System.Collections.Concurrent;
using System.Security.Authentication;
using MailKit.Net.Smtp;

namespace Quorate.Gateway.Operations.Notifications;

/// <summary>A notification channel and the result of its last delivery.</summary>
/// <param name="address">Throws if this gateway cannot use the address. The reason becomes the channel's failure.</param>
internal sealed class AlertChannel(AlertChannelView view, Func<ChannelAddress> address)
{
    private const int MaxFailureLength = 1000;
    private const int MaxRejected = 1000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly MailToken _token = new();

    /// <summary>These stay undelivered, so that a channel with a corrected address sends them.</summary>
    private readonly ConcurrentDictionary<(string Id, bool IsAcknowledgement), bool> _rejected = [];

    private AlertChannelView _view = view;
    private Func<HealthProblem, bool> _includes = _ => view.View is null;
    private int _failures;

    public AlertChannelView View => IsViewMissing
        ? _view with { Failure = $"Its saved view '{_view.View}' does not exist, so it receives only outages of the cluster. {_view.Failure}".TrimEnd() }
        : _view;

    public bool IsViewMissing { get; private set; }

    /// <summary>The end of the backoff after a failure: one second, doubling up to a minute, or longer if the receiver asks for it.</summary>
    public DateTimeOffset RetryAt { get; private set; }

    /// <summary>Whether the last delivery reached no recipient.</summary>
    public bool IsDown => _failures > 0;

    /// <summary>Whether a notification summarizes its group. The other kinds receive every alert as an item of its own.</summary>
    public bool Summarizes => !FollowsIncidents && View.Kind is not (AlertChannelKinds.Webhook or AlertChannelKinds.Alertmanager);

    /// <summary>Whether people read its messages. The other kinds receive every transition of every alert.</summary>
    public bool IsForPeople =>
        _view.Kind is not (AlertChannelKinds.Webhook or AlertChannelKinds.GroupedWebhook or AlertChannelKinds.Alertmanager);

    /// <summary>Error texts can quote customer data, so a channel receives them only if it asks for them.</summary>
    public bool QuotesErrors => View.ErrorTexts == true;

    /// <summary>Whether the receiver keeps one item for each incident, which is opened, acknowledged and resolved.</summary>
    public bool FollowsIncidents => _view.Kind == AlertChannelKinds.PagerDuty;

    /// <summary>Applies the channel's saved view. A missing view counts as a current failure, which raises <c>channel_failing</c>.</summary>
    public void Limit(Func<HealthProblem, bool> includes, bool isViewMissing, DateTimeOffset now)
    {
        (_includes, IsViewMissing) = (includes, isViewMissing);
        if (isViewMissing && now - RetryAt > 2 * Timeout)
        {
            // This is in the past, so that it delays no delivery.
            RetryAt = now - Timeout;
        }
    }

    /// <summary>Whether the problem is within the channel's saved view.</summary>
    public bool Includes(HealthProblem problem) => _includes(problem) || ReportsMissingView(problem);

    /// <summary>Whether the channel receives the problem's alert. The alert about its own missing view ignores the minimum severity.</summary>
    public bool Accepts(HealthProblem problem) =>
        ReportsMissingView(problem) || (_includes(problem) && RowSeverities.Rank(problem.Severity) >= RowSeverities.Rank(_view.Severity));

    /// <returns>Whether at least one recipient accepted it. <see cref="View"/> has the error.</returns>
    public async Task<bool> SendAsync(Notification notification, TimeProvider time, CancellationToken cancel)
    {
        var now = time.GetUtcNow();
        if (_rejected.ContainsKey((notification.Id, notification.IsAcknowledgement)))
        {
            // The failure stays current, as it would with retries, so that channel_failing keeps firing.
            RetryAt = IsDown && RetryAt < now ? now : RetryAt;
            return false;
        }

        List<string> secrets = [];
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeout.Token);
        var began = time.GetTimestamp();
        try
        {
            var target = address();
            secrets = target.Secrets();
            var rejections = await DeliverAsync(target, notification, now, deadline.Token);
            _view = _view with { SentAt = now, Failure = rejections is null ? null : Shown(rejections, secrets) };
            _failures = 0;

            // A recent failure raises channel_failing. The notifications of that alert must not raise it again without end.
            RetryAt = RetryAt > now || (rejections is not null && notification.Alerts[0].Rule != ProblemKinds.ChannelFailing) ? now : RetryAt;
            return true;
        }
        catch (Exception error) when (!cancel.IsCancellationRequested)
        {
            var failure = deadline.IsCancellationRequested ? $"No response within {Timeout.TotalSeconds:0} s." : Describe(error);
            _view = _view with { Failure = Shown(failure, secrets) };
            if (error is RejectedEventException)
            {
                Reject(notification);
            }

            RetryAt = now + (deadline.IsCancellationRequested ? Timeout : TimeSpan.Zero)
                + Backoff.After(_failures++, TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));
            if (error is RetryAfterException asked && now + time.GetElapsedTime(began) + asked.Delay is var allowedAt
                && allowedAt > RetryAt)
            {
                RetryAt = allowedAt;
            }

            return false;
        }
    }

    public static string Describe(Exception error) => error switch
    {
        FormatException => $"The address {error.Message}.",
        HttpRequestException { InnerException: AuthenticationException tls } =>
            $"The TLS handshake failed: {tls.Message.TrimEnd('.')}. For a private CA, append '#ca=' with its file to the address.",
        SmtpCommandException { ErrorCode: not SmtpErrorCode.RecipientNotAccepted } smtp =>
            $"The mail server returned {(int)smtp.StatusCode}: {smtp.Message}",
        _ => error.Message,
    };

    private static string Shown(string failure, List<string> secrets) =>
        ReceiverText.Cut(ReceiverText.Mask(failure, secrets), MaxFailureLength);

    private void Reject(Notification notification)
    {
        if (_rejected.Count >= MaxRejected)
        {
            _rejected.Clear();
        }

        _rejected[(notification.Id, notification.IsAcknowledgement)] = true;
    }

    private bool ReportsMissingView(HealthProblem problem) => IsViewMissing && problem.Kind == ProblemKinds.ChannelFailing && problem.Subject == _view.Name;

    private async Task<string?> DeliverAsync(ChannelAddress target, Notification notification, DateTimeOffset now, CancellationToken cancel)
    {
        if (target.IsMail)
        {
            using var mail = new MailDelivery(target, _token);
            return await mail.DeliverAsync(notification, now, cancel);
        }

        await HttpDelivery.SendAsync(View.Kind, target, notification, now, cancel);
        return null;
    }
}
