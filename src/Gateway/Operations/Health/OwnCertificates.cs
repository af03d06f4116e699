using Quorate.Node.Transport;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Health;

/// <summary>Follows the files with this gateway's certificates and secrets as its connections do: it knows what is in use, and logs a renewal that has failed.</summary>
internal sealed class OwnCertificates : IDisposable
{
    private static readonly string[] Directories = [Listeners.TlsKey, "Cluster:Tls", "Regions:Tls"];
    private static readonly string[] SecretKeys = ["Cluster:Secret", "Regions:Secret"];

    private readonly List<TlsFiles> _certificates = [];
    private readonly RenewalWatch _renewals;

    public OwnCertificates(IConfiguration configuration, ILogger<OwnCertificates> logger)
    {
        foreach (var key in Directories)
        {
            if (Secrets.ReadTls(configuration, key, []) is { } files)
            {
                _certificates.Add(files);
            }
        }

        var secrets = Array.ConvertAll(SecretKeys, key => Secrets.Read(configuration, key, []));
        _renewals = new RenewalWatch(() => [.. _certificates.Select(files => files.Problem), .. secrets.Select(secret => secret?.Problem)], logger);
    }

    /// <summary>By file. Of several authorities in one the last counts: the others are being replaced.</summary>
    public IReadOnlyList<KeyValuePair<string, DateTimeOffset>> Ends() => [.. _certificates.SelectMany(EndsOf).DistinctBy(end => end.Key)];

    public void Dispose() => _renewals.Dispose();

    private static KeyValuePair<string, DateTimeOffset>[] EndsOf(TlsFiles files) =>
    [
        new(
            files.CertificatePath,
            files.Certificate.IntermediateCertificates.Append(files.Certificate.TargetCertificate).Min(certificate => certificate.NotAfter)),
        new(files.AuthorityPath, files.Authorities.Max(certificate => certificate.NotAfter)),
    ];
}
