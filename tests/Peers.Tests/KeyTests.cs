using Quorate.Peers.Keys;

namespace Quorate.Peers.Tests;

public sealed class KeyTests
{
    /// <summary>RFC 8032, section 7.1, test 1.</summary>
    [Fact]
    public void Key_MatchesTheStandardsVector()
    {
        using var key = PeerKey.FromSeed(Convert.FromHexString("9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60"));

        Assert.Equal("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a", Convert.ToHexStringLower(key.Id.PublicKey));
        Assert.StartsWith("e5564300c360ac729086e2cc806e828a", Convert.ToHexStringLower(key.Sign([])), StringComparison.Ordinal);
    }

    [Fact]
    public void Verify_AcceptsOnlyTheSignersSignatureOfTheSameData()
    {
        using PeerKey key = PeerKey.Generate(), other = PeerKey.Generate();
        var signature = key.Sign("vote"u8);

        Assert.True(PeerId.Parse($"{key.Id}").Verify("vote"u8, signature));
        Assert.False(key.Id.Verify("veto"u8, signature));
        Assert.False(other.Id.Verify("vote"u8, signature));
        Assert.False(key.Id.Verify("vote"u8, signature.AsSpan(1)));
        Assert.False(PeerId.FromPublicKey(new byte[32]).Verify("vote"u8, new byte[64]));
    }

    [Fact]
    public void File_IsPrivate_AndIsNeverOverwritten()
    {
        using var folder = new TempDirectory();
        using PeerKey key = PeerKey.Generate(), other = PeerKey.Generate();
        var path = folder.Sub("keys/member.pem");
        key.Save(path);

        Assert.Throws<IOException>(() => other.Save(path));
        Assert.Equal(key.Id, PeerKey.Load(path).Id);
        Assert.Equal([path], Directory.GetFiles(folder.Sub("keys")));
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(path) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Theory]
    [InlineData("")]
    [InlineData("not a key")]
    [InlineData("-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n")]
    public void Load_OfAnotherFile_NamesIt(string text)
    {
        using var folder = new TempDirectory();
        File.WriteAllText(folder.Sub("key"), text);
        Assert.StartsWith(folder.Sub("key"), Assert.Throws<InvalidDataException>(() => PeerKey.Load(folder.Sub("key"))).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("bafzaajaiaejcbv22taayfmikw7kux7wtzfsaooqo4fzphwvgems26aq2nd3qoui2")]
    [InlineData("BAFZAAJAIAEJCBV22TAAYFMIKW7KUX7WTZFSAOOQO4FZPHWVGEMS26AQ2ND3QOUI2")]
    [InlineData("k51qzi5uqu5dljtg5upm7x7ugan9lql3ewyknv4r4mhhkwzn8n7cnbd1unfwgq")]
    [InlineData("z5AanNVJCxnVL32fP9WPsJtH8X7gmLVMuY1sXcrC5vZ9tdEMMsXin25")]
    [InlineData("f0172002408011220d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a")]
    public void PeerId_AsCid_IsTheSameKey(string text) =>
        Assert.Equal("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a", Convert.ToHexStringLower(PeerId.Parse(text).PublicKey));

    [Theory]
    [InlineData("")]
    [InlineData("bafyaajaiaejcbv22taayfmikw7kux7wtzfsaooqo4fzphwvgems26aq2nd3qoui2")]
    [InlineData("QmfXbAwNjJLXfesgztEHe8HwgVDCMMpZ9Eax1HYq6hn9uE")]
    [InlineData("12D3KooWKz2nHY8tmcX7ziGsF3gBoUZVvCXcmkvn86DaBsGktZf0")]
    [InlineData("12D3KooWKz2nHY8tmcX7ziGsF3gBoUZVvCXcmkvn86DaBsGktZfé")]
    [InlineData("zzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzz")]
    [InlineData("1111111111111111111111111111111111111111111111111111")]
    public void PeerId_OfAnotherForm_IsRejected(string text) => Assert.Throws<FormatException>(() => PeerId.Parse(text));
}
