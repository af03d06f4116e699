using System.Diagnostics;
using System.Text;
using Microsoft.Extensions.Configuration;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Gateway.Tests.Settings;

public sealed class SettingsFileTests : IDisposable
{
    private const string Sample = "// Staging\r\n{\r\n  \"Environment\": { \"Name\": \"Zürich\", }, /* the badge */\r\n}\r\n\r\n";

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("quorate-settings-");

    private string SettingsPath => Path.Combine(_directory.FullName, SettingsFile.Name);

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void File_WithAByteOrderMarkCommentsAndTrailingCommas_IsRead(string encoding)
    {
        File.WriteAllText(SettingsPath, Sample, Encoding.GetEncoding(encoding));

        Assert.Equal("Zürich", GatewaySettings.EnvironmentName.Read(Load()));
    }

    [Theory]
    [InlineData("latin1", "The text is not valid UTF-8.")]
    [InlineData("utf-16", "The text is not valid UTF-8.")]
    public void File_ThatCannotBeDecoded_NamesTheCause(string encoding, string expected)
    {
        File.WriteAllBytes(SettingsPath, Encoding.GetEncoding(encoding).GetBytes(Sample));

        Assert.Contains(expected, Assert.Throws<StartupException>(Load).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{\n \"a\": 1 \"b\": 2\n}", "Line 2, byte 9 is not valid JSON.")]
    [InlineData("""{"Cluster": {"Secret": the-secret}}""", "is not valid JSON.")]
    [InlineData("""{"Cluster": {"DataDirectory": "C:\temp"}}""", "Cluster:DataDirectory contains a control character.")]
    [InlineData("""{"Auth": {"Mode": "None", "mode": "Tokens"}}""", "duplicate key 'Auth:mode'")]
    [InlineData("""{"Auth": {"Groups": ["admin"]}}""", "Auth:Groups must be an object")]
    [InlineData("[]", "must be an object")]
    [InlineData("", "Line 1, byte 1 is not valid JSON.")]
    public void InvalidFile_GetsOneLineWithThePositionOrTheKey(string text, string expected)
    {
        File.WriteAllText(SettingsPath, text);

        var line = Assert.Single(Assert.Throws<StartupException>(Load).Message.Split('\n'));

        Assert.Contains(expected, line, StringComparison.Ordinal);
        Assert.DoesNotContain("the-secret", line, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Quorate.Gateway.dll --Approvals:Quorum two", "{}", "Approvals:Quorum must be a whole number")]
    [InlineData("Quorate.Gateway.dll --follow http://127.0.0.1:1 --follower f", """{"a":1 "b":2}""", "appsettings.json'. Line 1, byte 8")]
    [InlineData("Quorate.Gateway.dll --Cluster:Member n1=127.0.0.1:1", "{}", "Did you mean Cluster:Members?")]
    [InlineData("Quorate.Gateway.dll --follow http://127.0.0.1:1 --Cache:Pear 1", "{}", "Cache:Pear is not a")]
    [InlineData("quorate.dll dev --url http://127.0.0.1:1", "{}", "Did you mean --urls?")]
    [InlineData("quorate.dll dev", """{"Approvals":{"Operation":["deleteQueue"]}}""", "Did you mean Approvals:Operations?")]
    public async Task Program_WithABadSetting_PrintsOneLineAndExitsWith2(string command, string settings, string expected)
    {
        await File.WriteAllTextAsync(SettingsPath, settings);
        var words = command.Split(' ');
        using var process = Process.Start(
            new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, words[0]), .. words[1..], "--urls", "http://127.0.0.1:0"])
        {
            WorkingDirectory = _directory.FullName,
            RedirectStandardError = true,
            Environment = { ["QUORATE_HOME"] = _directory.FullName },
        })!;
        try
        {
            var errors = await process.StandardError.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(2));
            await process.WaitForExitAsync();

            Assert.Contains(expected, Assert.Single(errors.TrimEnd().Split('\n')), StringComparison.Ordinal);
            Assert.Equal(2, process.ExitCode);
        }
        finally
        {
            process.Kill();
        }
    }

    /// <summary>The steps of a start, without the working directory, which all tests share.</summary>
    private IConfiguration Load()
    {
        SettingsFile.RequireReadable(SettingsPath);
        try
        {
            var configuration = new ConfigurationBuilder().AddJsonFile(SettingsPath).Build();
            SettingsCheck.Process(configuration);
            return configuration;
        }
        catch (InvalidDataException error)
        {
            throw SettingsFile.Describe(error);
        }
    }
}
