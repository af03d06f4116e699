using System.Text;
using Microsoft.Extensions.Configuration;
using Quorate.Node.Transport;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Hosting;

/// <summary>Text and secret files work as editors and shells save them.</summary>
public sealed class SavedTextTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("utf-8", "")]
    [InlineData("utf-8", "\uFEFF")]
    [InlineData("utf-16", "\uFEFF")]
    [InlineData("utf-16BE", "\uFEFF")]
    [InlineData("utf-32", "\uFEFF")]
    [InlineData("utf-32BE", "\uFEFF")]
    public void Read_ReturnsTheText_WithoutItsMark(string encoding, string mark) => Assert.All(
        ["", "\n", "a", "ｱ\n", "é\r\n😀\u0A0A\u0100\u0A41\n\nlast"],
        text => Assert.Equal(text, SavedText.Read(Save(encoding, mark + text))));

    [Theory]
    [InlineData("610A62E90A")]
    [InlineData("EFBBBF610A62E90A")]
    [InlineData("61C3")]
    public void Read_OfInvalidUtf8_NamesTheCause(string hex)
    {
        File.WriteAllBytes(_file, Convert.FromHexString(hex));

        Assert.Contains("not valid UTF-8", Assert.Throws<FormatException>(() => SavedText.Read(_file)).Message);
    }

    [Theory]
    [InlineData("utf-8", "\uFEFFthe-secret\r\n")]
    [InlineData("utf-8", "# rotated in March\nthe-secret\n#\n")]
    [InlineData("utf-8", "\uFEFF# two files\n\uFEFFthe-secret\n")]
    [InlineData("utf-16", "\uFEFFthe-secret\r\n")]
    [InlineData("utf-16", "the-secret\r\n")]
    public void SecretFile_AsSaved_HoldsTheSecret(string encoding, string saved)
    {
        var secret = ClusterSecret.FromFile(Save(encoding, saved));
        using var configuration = new ConfigurationManager { ["Replication:TokenFile"] = _file };
        Secrets.ReadFiles(configuration);

        Assert.True(Admits(secret, "the-secret"));
        Assert.False(Admits(secret, "# rotated in March"));
        Assert.Equal("the-secret", configuration["Replication:Token"]);
    }

    /// <summary>Releases used each trimmed line of <see cref="File.ReadAllText(string)"/> as a secret.</summary>
    [Theory]
    [InlineData("9C41FF00E2807FC3285B11D4", "random bytes")]
    [InlineData("6100620063006400650066006700680069", "UTF-16 without a mark")]
    [InlineData("236162636465666768690A6162636465666768", "begins with #")]
    [InlineData("23206162636465666768", "the only line looks like a comment")]
    public void SecretFile_ThatAReleaseRead_GivesTheSameSecrets(string hex, string kind)
    {
        File.WriteAllBytes(_file, Convert.FromHexString(hex));

        var secret = ClusterSecret.FromFile(_file);

        Assert.All(File.ReadAllText(_file).Split('\n', StringSplitOptions.TrimEntries), released => Assert.True(Admits(secret, released), kind));
    }

    private static bool Admits(ClusterSecret secret, ClusterSecret? peer) => secret.Match(peer!.Prove(new byte[1]), new byte[1]) is not null;

    private string Save(string encoding, string text)
    {
        File.WriteAllBytes(_file, Encoding.GetEncoding(encoding).GetBytes(text));
        return _file;
    }
}
