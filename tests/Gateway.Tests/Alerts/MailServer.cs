using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MimeKit;

namespace Quorate.Gateway.Tests.Alerts;

internal sealed class MailFactAttribute : ServerFactAttribute
{
    public MailFactAttribute() =>
        Skip = LocalServer.WhySkipped("python3-aiosmtpd", Directory.Exists("/usr/lib/python3/dist-packages/aiosmtpd"), isServer: true);
}

/// <summary>aiosmtpd with STARTTLS and a certificate of a private CA that has no revocation list. It rejects recipients named "gone…" and senders named "spam…".</summary>
internal sealed class MailServer(int port) : LocalServer("env", port, ["/usr/bin/python3", "-c", Script, $"{port}"])
{
    private const string Script = """
        import base64, os, ssl, sys, threading, time
        from aiosmtpd.controller import Controller
        from aiosmtpd.smtp import AuthResult

        class Handler:
            async def auth_XOAUTH2(self, server, args):
                return AuthResult(success=base64.b64decode(args[1]) == b"user=q@example.org\1auth=Bearer valid\1\1", handled=False)

            async def handle_RCPT(self, server, session, envelope, address, options):
                if address.startswith("gone"):
                    return "550 No such user"
                envelope.rcpt_tos.append(address)
                return "250 OK"

            async def handle_DATA(self, server, session, envelope):
                if envelope.mail_from.startswith("spam"):
                    return "554 Sender blocked, password p@ss+word"
                facts = f"X-To: {','.join(envelope.rcpt_tos)}\r\nX-Session: tls={session.ssl is not None} login={bool(session.authenticated)}\r\n"
                with open("next", "wb") as file:
                    file.write(facts.encode() + envelope.content)
                os.rename("next", f"{time.monotonic_ns():020}.eml")
                return "250 OK"

        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain("tls.crt", "tls.key")
        login = lambda server, session, envelope, mechanism, data: AuthResult(success=data.password == b"p@ss+word", handled=False)
        Controller(Handler(), hostname="127.0.0.1", port=int(sys.argv[1]), server_hostname="mail", ready_timeout=60,
                   tls_context=tls, authenticator=login).start()
        threading.Event().wait()
        """;

    public string Authority => Path.Combine(Folder, "ca.crt");

    public List<MimeMessage> Mails => [.. Directory.GetFiles(Folder, "*.eml").Order(StringComparer.Ordinal).Select(file => MimeMessage.Load(file))];

    public static async Task<MailServer> StartAsync()
    {
        var server = new MailServer(FreePort.Next());
        WriteCertificates(server.Folder);
        await server.StartAgainAsync();
        return server;
    }

    /// <summary>Writes <c>ca.crt</c>, and <c>tls.crt</c> with <c>tls.key</c> for 127.0.0.1.</summary>
    public static void WriteCertificates(string folder)
    {
        using ECDsa rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256), key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (from, until) = (DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var authority = new CertificateRequest($"CN={Guid.NewGuid():N}", rootKey, HashAlgorithmName.SHA256);
        authority.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        var (leaf, names) = (new CertificateRequest("CN=mail", key, HashAlgorithmName.SHA256), new SubjectAlternativeNameBuilder());
        names.AddIpAddress(IPAddress.Loopback);
        leaf.CertificateExtensions.Add(names.Build());
        using var root = authority.CreateSelfSigned(from, until);
        using var signed = leaf.Create(root, from, until, [1]);
        File.WriteAllText(Path.Combine(folder, "ca.crt"), root.ExportCertificatePem());
        File.WriteAllText(Path.Combine(folder, "tls.crt"), signed.ExportCertificatePem());
        File.WriteAllText(Path.Combine(folder, "tls.key"), key.ExportPkcs8PrivateKeyPem());
    }
}
