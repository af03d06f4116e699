using System.Net;

namespace Quorate.Peers.Tests;

public sealed class MultiaddressTests
{
    private const string Peer = "/p2p/12D3KooWKz2nHY8tmcX7ziGsF3gBoUZVvCXcmkvn86DaBsGktZfc";

    [Fact]
    public async Task Localhost_ResolvesToBothFamilies() => Assert.Equal(
        [IPAddress.Loopback, IPAddress.IPv6Loopback], await Multiaddress.Parse("localhost:1").ResolveAsync(default));

    [Theory]
    [InlineData("192.0.2.1:4001", "/ip4/192.0.2.1/tcp/4001", "04c0000201060fa1")]
    [InlineData("[0:0::1]:1", "/ip6/::1/tcp/1", "2900000000000000000000000000000001060001")]
    [InlineData("A.test:80", "/dns/a.test/tcp/80", "3506612e74657374060050")]
    [InlineData("/dns4/a.test/tcp/80" + Peer, "/dns4/a.test/tcp/80" + Peer, "3606612e74657374060050")]
    public void Address_HasOneTextAndOneEncoding(string text, string canonical, string hex)
    {
        var address = Multiaddress.Parse(text);
        Assert.Equal((canonical, hex), ($"{address}", Convert.ToHexStringLower(address.ToBytes())));
        Assert.Equal(address, Multiaddress.Parse(canonical));
    }

    [Theory]
    [InlineData("")]
    [InlineData("a.test")]
    [InlineData(":80")]
    [InlineData("a.test:65536")]
    [InlineData("a.test:-1")]
    [InlineData("a b:80")]
    [InlineData("1.2.3:80")]
    [InlineData("300.1.1.1:80")]
    [InlineData("::1:80")]
    [InlineData("http://a.test:80")]
    [InlineData("/ip4/::1/tcp/80")]
    [InlineData("/ip4/192.0.2.1/udp/80")]
    [InlineData("/ip4/192.0.2.1/tcp/80/p2p/name")]
    public void Address_ThatIsMalformed_IsRejected(string text) => Assert.Throws<FormatException>(() => Multiaddress.Parse(text));

    [Theory]
    [InlineData("127.0.0.1:1", true)]
    [InlineData("a.test:1", true)]
    [InlineData("127.0.0.1:0", false)]
    [InlineData("0.0.0.0:1", false)]
    [InlineData("169.254.0.1:1", false)]
    [InlineData("[::ffff:169.254.0.1]:1", false)]
    [InlineData("224.0.0.1:1", false)]
    [InlineData("[fe80::1]:1", false)]
    public void Options_AcceptOnlyDialableAddresses(string text, bool isValid) =>
        Assert.Equal(isValid, Record.Exception(new PeerHostOptions { Advertise = [Multiaddress.Parse(text)] }.Validate) is not ArgumentException);
}
