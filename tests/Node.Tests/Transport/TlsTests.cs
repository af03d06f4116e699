using System.Net;
using System.Net.Sockets;
using Quorate.Core.Raft;
using Quorate.Node.Commands;
using Quorate.Node.Transport;
using Quorate.Testing;

namespace Quorate.Node.Tests.Transport;

public sealed class TlsTests : IDisposable
{
    private readonly TempDirectory _temp = new();

    public void Dispose() => _temp.Dispose();

    [Fact]
    public void Connect_CertificatesOfOneAuthority_CarriesMessages()
    {
        using var a = new TestNode("a", WithTls("a"));
        using var b = new TestNode("b", WithTls("b"));
        TestNode.Join(a, b);

        for (var i = 0; i < 1000; i++)
        {
            Assert.True(a.Send(b, i) && b.Send(a, i));
        }

        Eventually.True(() => a.Received.Count == 1000 && b.Received.Count == 1000, "all arrived");
        Assert.Equal(Enumerable.Range(0, 1000).Select(i => (long)i), b.Received.Cast<HeartbeatResponse>().Select(m => m.ReadRound));
    }

    [Fact]
    public void Dispose_PeerOverTls_IsNoticed()
    {
        using var a = new TestNode("a", WithTls("a"));
        using (var b = new TestNode("b", WithTls("b")))
        {
            TestNode.Join(a, b);
        }

        Eventually.True(() => a.Disconnected.Contains(new NodeId("b")), "b is missed");
        Eventually.True(() => a.Link(new NodeId("b")) is { ConnectedSince: null, ReceivingSince: null }, "links are down");
    }

    [Fact]
    public void Connect_CertificateOfAnotherAuthority_IsRefused()
    {
        using var a = new TestNode("a", WithTls("a"));
        using var b = new TestNode("b", WithTls("b", authority: "theirs"));

        AssertNeverLinked(a, b);
    }

    [Fact]
    public void Connect_WithoutTls_IsRefused()
    {
        using var a = new TestNode("a", WithTls("a"));
        using var b = new TestNode("b", TestNode.Options with { HandshakeTimeout = TimeSpan.FromMilliseconds(300) });

        AssertNeverLinked(a, b);
    }

    [Fact]
    public void Connect_CertificateOfAnotherNodeOrOfAGateway_IsRefused()
    {
        using var a = new TestNode("a", WithTls("a"));
        using (var pretender = new TestNode("b", WithTls("c")))
        {
            AssertNeverLinked(a, pretender);
        }

        using var gateway = new TestNode("b", WithTls("b", CertificateName.Gateway));
        AssertNeverLinked(a, gateway);
    }

    [Fact]
    public void Certificates_OfANewAuthority_TakeTheirPlaceWhileNodesRun()
    {
        using var a = new TestNode("a", WithTls("a"));
        using var b = new TestNode("b", WithTls("b"));
        TestNode.Join(a, b);

        // Both trust both authorities before anybody shows a certificate of the new one.
        Certify("new", CertificateName.Node, "a", "b", "c");
        var both = File.ReadAllText(_temp.Sub("ours/ca.crt")) + "\n" + File.ReadAllText(_temp.Sub("new/ca.crt"));
        Exchange("ca.crt", _ => both);
        Exchange("tls.key", node => File.ReadAllText(_temp.Sub($"new/{node}/tls.key")));
        Exchange("tls.crt", node => File.ReadAllText(_temp.Sub($"new/{node}/tls.crt")));

        // It knows nothing of the old authority, so that it must be shown the new certificates.
        using var c = new TestNode("c", WithTls("c", authority: "new"));
        TestNode.Join(a, c);
        TestNode.Join(b, c);
    }

    [Theory]
    [InlineData("tls.key", "tls.crt")]
    [InlineData("tls.crt", "tls.key")]
    public void Files_HalfExchanged_ChangeNothingUntilTheRestIsThere(string first, string second)
    {
        var (files, next) = (WithTls("a").Tls!, WithTls("a", authority: "new").Tls!);
        var before = Shown(files);

        File.Copy(_temp.Sub($"new/a/{first}"), _temp.Sub($"ours/a/{first}"), overwrite: true);
        Eventually.True(() => Shown(files) == before && files.Problem is not null, "the problem is told");
        Assert.Contains(_temp.Sub("ours/a"), Assert.Throws<TransportException>(() => new TlsFiles(_temp.Sub("ours/a"))).Message);

        File.Copy(_temp.Sub($"new/a/{second}"), _temp.Sub($"ours/a/{second}"), overwrite: true);
        Eventually.True(() => Shown(files) == Shown(next) && files.Problem is null, "the new certificate is shown");

        static string Shown(TlsFiles files) => files.Certificate.TargetCertificate.Thumbprint;
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Renewal_WithACertificateThatHasEnded_IsLoggedAndChangesNothing_ThoughNobodyConnects()
    {
        var options = WithTls("a");
        using var a = new TestNode("a", options);
        var before = options.Tls!.Certificate;

        CertsCommand.Run(_temp.Sub("ours"), days: 0, [new CertificateName(CertificateName.Node, "a")], TextWriter.Null);

        Eventually.True(() => a.Logger.Lines.Any(line => line.Text.Contains("tls.crt is valid only from", StringComparison.Ordinal)), "it is logged");
        Assert.Same(before, options.Tls.Certificate);
    }

    [Fact]
    public void Connect_CertificatesOfAnIntermediateAuthority_AreTrustedByItsRoot()
    {
        var authority = new IntermediateAuthority(_temp.Sub("ours"));
        Certify("ours", CertificateName.Node, "a", "b");
        using var a = new TestNode("a", TestNode.Options with { Tls = new TlsFiles(authority.Complete("a")) });
        using var b = new TestNode("b", TestNode.Options with { Tls = new TlsFiles(authority.Complete("b")) });

        TestNode.Join(a, b);
    }

    [Fact]
    public void Connect_CertificateThatNamesAnAddress_IsRefusedWithoutAskingThere()
    {
        using var bait = new TcpListener(IPAddress.Loopback, 0);
        bait.Start();
        var authority = new IntermediateAuthority(_temp.Sub("theirs"), $"http://{bait.LocalEndpoint}/root.crt");
        using var a = new TestNode("a", WithTls("a"));
        Certify("theirs", CertificateName.Node, "b");
        var theirs = authority.Complete("b");

        // The stranger trusts the node, so that it goes on until it has shown its certificate.
        File.AppendAllText(Path.Combine(theirs, "ca.crt"), "\n" + File.ReadAllText(_temp.Sub("ours/ca.crt")));
        using var b = new TestNode("b", TestNode.Options with { Tls = new TlsFiles(theirs) });

        AssertNeverLinked(a, b);
        Assert.False(bait.Pending());
    }

    [Fact]
    public void Files_ThatAreNoCertificates_AreNamed()
    {
        Directory.CreateDirectory(_temp.Sub("junk"));
        Array.ForEach(["tls.crt", "tls.key", "ca.crt"], name => File.WriteAllText(_temp.Sub($"junk/{name}"), "junk"));

        Assert.Contains(_temp.Sub("junk"), Assert.Throws<TransportException>(() => new TlsFiles(_temp.Sub("junk"))).Message);
        Assert.Contains("tls.crt", Assert.Throws<TransportException>(() => new TlsFiles(_temp.Sub("nowhere"))).Message);
    }

    private void Exchange(string name, Func<string, string> text) =>
        Array.ForEach(["a", "b"], node => File.WriteAllText(_temp.Sub($"ours/{node}/{name}"), text(node)));

    private static void AssertNeverLinked(TestNode a, TestNode b)
    {
        AssertRefused(a, b);
        AssertRefused(b, a);
        Assert.Empty(a.Received);
        Assert.Empty(b.Received);
    }

    private static void AssertRefused(TestNode from, TestNode to)
    {
        var peers = new Dictionary<NodeId, EndPoint> { [from.Id] = from.Transport.LocalEndPoint, [to.Id] = to.Transport.LocalEndPoint };
        from.Transport.UpdatePeers(peers);
        to.Transport.UpdatePeers(peers);
        Eventually.True(() => from.Link(to.Id).LastError is not null, "it is refused");
        Assert.Null(from.Link(to.Id).ConnectedSince);
    }

    private TransportOptions WithTls(string name, string role = CertificateName.Node, string authority = "ours")
    {
        Certify(authority, role, name);
        return TestNode.Options with { Tls = new TlsFiles(_temp.Sub($"{authority}/{name}")) };
    }

    private void Certify(string authority, string role, params string[] names) =>
        Assert.Equal(ExitCode.Fine, CertsCommand.Run(_temp.Sub(authority), 1, [.. names.Select(name => new CertificateName(role, name))], TextWriter.Null));
}
