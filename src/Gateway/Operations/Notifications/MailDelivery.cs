using System.Net.Security;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;

namespace Quorate.Gateway.Operations.Notifications;

/// <summary>Sends one notification as mail. A rejected recipient does not prevent delivery to the others.</summary>
internal sealed class MailDelivery(ChannelAddress address, MailToken token) : SmtpClient
{
    private readonly List<string> _rejected = [];

    private SecureSocketOptions Security => address switch
    {
        { Url.Scheme: "smtps" } => SecureSocketOptions.SslOnConnect,
        { Tls: ChannelAddress.TlsNone } => SecureSocketOptions.None,
        _ when address.HasCredentials || address.Tls == ChannelAddress.TlsRequired || address.Trust() is not null => SecureSocketOptions.StartTls,
        _ => SecureSocketOptions.StartTlsWhenAvailable,
    };

    /// <returns>Names the recipients that the server rejected; null if it accepted all.</returns>
    public async Task<string?> DeliverAsync(Notification notification, DateTimeOffset now, CancellationToken cancel)
    {
        using var message = new MimeMessage(address.From, address.To, notification.Title, new TextPart { Text = notification.ToText(line => line) });
        message.MessageId = $"{notification.Id}@quorate";

        // A private CA rarely publishes a revocation list.
        CheckCertificateRevocation = false;
        ServerCertificateValidationCallback = address.Tls == ChannelAddress.TlsUnverified ? (_, certificate, _, _) => certificate is not null : null;
        try
        {
            await ConnectAsync(address.Url.IdnHost, Math.Max(0, address.Url.Port), Security, cancel);
        }
        catch (SslHandshakeException error)
        {
            // If the certificate is the cause, the message's second paragraph lists its errors.
            var reason = error.ServerCertificate is null ? error.GetBaseException().Message : error.Message.ReplaceLineEndings("\n").Split("\n\n", 2)[^1];
            throw new IOException(
                $"The TLS handshake failed: {reason.ReplaceLineEndings(" ").TrimEnd(' ', '.')}. For a private CA, add 'ca=' with its file to the address. "
                + "For a relay without a password, 'tls=unverified' accepts any certificate.",
                error);
        }

        if (address.UsesOAuth)
        {
            await AuthenticateWithTokenAsync(now, cancel);
        }
        else if (address.Url.UserInfo.Split(':', 2) is [var user, var password])
        {
            await AuthenticateAsync(Uri.UnescapeDataString(user), Uri.UnescapeDataString(password), cancel);
        }

        await SendAsync(message, cancel);
        await DisconnectAsync(quit: true, cancel);
        return _rejected.Count == 0 ? null : $"The mail server rejected {string.Join(", ", _rejected)}. It accepted the other recipients.";
    }

    protected override SslClientAuthenticationOptions GetSslClientAuthenticationOptions(
        string host, RemoteCertificateValidationCallback remoteCertificateValidationCallback)
    {
        var options = base.GetSslClientAuthenticationOptions(host, remoteCertificateValidationCallback);
        options.CertificateChainPolicy = address.Trust();
        return options;
    }

    protected override void OnRecipientNotAccepted(MimeMessage message, MailboxAddress mailbox, SmtpResponse response) =>
        _rejected.Add($"{mailbox.Address} ({(int)response.StatusCode} {response.Response})");

    protected override void OnNoRecipientsAccepted(MimeMessage message) => throw new SmtpCommandException(
        SmtpErrorCode.RecipientNotAccepted, SmtpStatusCode.MailboxUnavailable, $"The mail server rejected every recipient: {string.Join(", ", _rejected)}.");

    private async Task AuthenticateWithTokenAsync(DateTimeOffset now, CancellationToken cancel)
    {
        var mailbox = address.Url.UserInfo.Length > 0 ? Uri.UnescapeDataString(address.Url.UserInfo) : address.From.Mailboxes.First().Address;
        if (!AuthenticationMechanisms.Contains("XOAUTH2"))
        {
            throw new IOException("The mail server does not offer XOAUTH2 authentication.");
        }

        var accessToken = await token.GetAsync(address, now, cancel);
        try
        {
            await AuthenticateAsync(new SaslMechanismOAuth2(mailbox, accessToken), cancel);
        }
        catch (AuthenticationException error)
        {
            token.Discard();
            var reason = ReceiverText.Mask(error.Message, [accessToken]);
            throw new IOException($"The mail server rejected the access token for {mailbox}: {reason}", error);
        }
    }
}
