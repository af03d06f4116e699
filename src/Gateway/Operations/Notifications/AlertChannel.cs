using System.Text;
using MailKit.Net.Smtp;
using MailKit.Security;
using Microsoft.AspNetCore.WebUtilities;
using MimeKit;

namespace Quorate.Gateway.Notifications;

/// <summary>One way to tell people, and how it went.</summary>
internal sealed class AlertChannel(AlertChannelView view, Uri address)
{
    public const string Webhook = "webhook";
    public const string Chat = "chat";
    public const string Alertmanager = "alertmanager";
    public const string Mail = "mail";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly HttpClient Http = new(new SocketsHttpHandler { PooledConnectionLifetime = TimeSpan.FromMinutes(5), AllowAutoRedirect = false });

    private int _failures;

    public AlertChannelView View { get; private set; } = view;

    /// <summary>After a failure it rests: a second, then twice as long each time, up to a minute.</summary>
    public DateTimeOffset RetryAt { get; private set; }

    /// <summary>Whether a mail could be sent by this address, as far as that can be seen without trying.</summary>
    public static bool IsMail(Uri address) => address.Scheme is "smtp" or "smtps" && Array.TrueForAll(["from", "to"], field => InternetAddressList.TryParse(Field(address, field), out _));

    /// <returns>Whether it was taken. Why not stands in <see cref="View"/>.</returns>
    public async Task<bool> SendAsync(AlertView alert, DateTimeOffset now, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(Patience);
        try
        {
            await (View.Kind == Mail ? MailAsync(alert, deadline.Token) : PostAsync(alert, now, deadline.Token));
            (View, _failures) = (View with { SentAt = now, Failure = null }, 0);
            return true;
        }
        catch (Exception error) when (!cancel.IsCancellationRequested)
        {
            View = View with { Failure = deadline.IsCancellationRequested ? $"No answer within {Patience.TotalSeconds:0} s." : error.Message };
            RetryAt = now + (deadline.IsCancellationRequested ? Patience : TimeSpan.Zero) + TimeSpan.FromSeconds(Math.Min(60, Math.Pow(2, _failures++)));
            return false;
        }
    }

    private static string Field(Uri address, string name) => QueryHelpers.ParseQuery(address.Query).GetValueOrDefault(name).ToString();

    private static string Headline(AlertView alert) => $"[{(alert.State == AlertStates.Resolved ? alert.State : alert.Problem.Severity)}] {alert.Problem.Region}: {alert.Problem.Message}";

    private static string Words(AlertView alert) => alert.State == AlertStates.Resolved ? Headline(alert) : $"{Headline(alert)}\n{alert.Problem.Advice}";

    private async Task PostAsync(AlertView alert, DateTimeOffset now, CancellationToken cancel)
    {
        var problem = alert.Problem;
        object body = View.Kind switch
        {
            // A name must not mention a whole channel.
            Chat => new { Text = Words(alert).Replace("&", "&amp;", StringComparison.Ordinal).Replace("<", "&lt;", StringComparison.Ordinal) },
            Alertmanager => new[]
            {
                new
                {
                    Labels = new { Alertname = alert.Rule, problem.Severity, problem.Region, Subject = problem.Subject ?? "" },
                    Annotations = new { Summary = problem.Message, Description = problem.Advice },
                    StartsAt = problem.Since,
                    EndsAt = alert.ResolvedAt ?? now.AddMinutes(5),
                },
            },
            _ => alert,
        };
        using var request = new HttpRequestMessage(HttpMethod.Post, View.Kind == Alertmanager ? new Uri(address.AbsoluteUri.TrimEnd('/') + "/api/v2/alerts") : address)
        {
            Content = new StringContent(JsonSerializer.Serialize(body, ContractJson.Options), null, "application/json"),
            Headers = { { Headers.IdempotencyKey, $"{alert.Id}-{alert.State}" } },
        };
        request.Headers.Authorization = address.UserInfo.Length == 0 ? null : new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(address.UserInfo))));
        using var answer = await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel);
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>A password is never sent without encryption.</summary>
    private async Task MailAsync(AlertView alert, CancellationToken cancel)
    {
        using var message = new MimeMessage(
            InternetAddressList.Parse(Field(address, "from")), InternetAddressList.Parse(Field(address, "to")), Headline(alert).ReplaceLineEndings(" "), new TextPart { Text = Words(alert) });
        message.MessageId = $"{alert.Id}-{alert.State}@quorate";
        using var smtp = new SmtpClient();
        var security = address.Scheme == "smtps" ? SecureSocketOptions.SslOnConnect : address.UserInfo.Length > 0 ? SecureSocketOptions.StartTls : SecureSocketOptions.StartTlsWhenAvailable;
        await smtp.ConnectAsync(address.Host, Math.Max(0, address.Port), security, cancel);
        if (address.UserInfo.Split(':', 2) is [var user, var password])
        {
            await smtp.AuthenticateAsync(Uri.UnescapeDataString(user), Uri.UnescapeDataString(password), cancel);
        }

        await smtp.SendAsync(message, cancel);
        await smtp.DisconnectAsync(quit: true, cancel);
    }
}
