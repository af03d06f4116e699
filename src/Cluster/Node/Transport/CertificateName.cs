using System.Security.Cryptography.X509Certificates;

namespace Quorate.Node.Transport;

/// <summary>Whom a certificate names: the common name, and as organisational unit what it may act as.</summary>
/// <param name="Role">One of the constants; anything else is nobody of a cluster.</param>
public sealed record CertificateName(string Role, string Id)
{
    public const string Node = "node";
    public const string Gateway = "gateway";
    public const string Region = "region";

    private const string CommonName = "2.5.4.3";
    private const string OrganizationalUnit = "2.5.4.11";

    public static CertificateName Of(X509Certificate2 certificate)
    {
        var parts = certificate.SubjectName.EnumerateRelativeDistinguishedNames().Where(part => !part.HasMultipleElements).ToList();
        return new(Part(OrganizationalUnit), Part(CommonName));

        string Part(string oid) => parts.FirstOrDefault(part => part.GetSingleElementType().Value == oid)?.GetSingleElementValue() ?? "";
    }

    public X500DistinguishedName ToSubject()
    {
        var builder = new X500DistinguishedNameBuilder();
        builder.AddOrganizationalUnitName(Role);
        builder.AddCommonName(Id);
        return builder.Build();
    }

    public override string ToString() => $"{Role} '{Id}'";
}
