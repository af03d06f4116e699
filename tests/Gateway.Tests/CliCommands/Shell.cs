using System.Diagnostics;
using System.Text;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>Runs the real <c>quorate</c> from a shell, in a Latin-1 locale and with its own home directory.</summary>
internal sealed class Shell(ClusterFixture cluster) : IDisposable
{
    private static readonly UTF8Encoding Strict = new(false, throwOnInvalidBytes: true);

    public string Home { get; } = Directory.CreateTempSubdirectory("quorate-cli-").FullName;

    public string Url => cluster.Address.GetLeftPart(UriPartial.Authority);

    public void Dispose() => Directory.Delete(Home, recursive: true);

    public Task<Outcome> RunAsync(string script, string input = "") => RunAsync(script, Strict.GetBytes(input));

    public async Task<Outcome> RunAsync(string script, byte[] input)
    {
        using var process = Start(script);
        var (output, errors) = (ReadAsync(process.StandardOutput), ReadAsync(process.StandardError));
        await process.StandardInput.BaseStream.WriteAsync(input);
        process.StandardInput.Close();
        await Task.WhenAny(process.WaitForExitAsync(), Task.Delay(TimeSpan.FromMinutes(2)));
        process.Kill(entireProcessTree: true);
        await process.WaitForExitAsync();
        return new(process.ExitCode, await output, await errors);
    }

    public Process Start(string script) => Process.Start(CommandReach.Observe(StartInfo(script)))!;

    private ProcessStartInfo StartInfo(string script) =>
        new("/bin/sh", ["-ec", $"quorate() {{ dotnet \"$CLI\" \"$@\"; }}\n{script}"])
    {
        WorkingDirectory = Home,
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
        RedirectStandardError = true,
        Environment =
        {
            ["CLI"] = TestPrograms.Cli,
            ["LANG"] = "de_DE.ISO-8859-1",
            ["LC_ALL"] = null,
            ["LC_MESSAGES"] = null,
            ["PATH"] = $"{Environment.GetEnvironmentVariable("PATH")}:/usr/bin:/bin",
            ["QUORATE_HOME"] = Home,
            ["QUORATE_URL"] = Url,
            ["QUORATE_TOKEN"] = cluster.Token,
        },
    };

    private static async Task<string> ReadAsync(StreamReader reader)
    {
        using var bytes = new MemoryStream();
        await reader.BaseStream.CopyToAsync(bytes);
        return Strict.GetString(bytes.ToArray());
    }

    public sealed record Outcome(int Code, string Output, string Errors)
    {
        /// <returns>The output.</returns>
        public string Succeeded()
        {
            Assert.True(Code == 0, $"Exit code {Code}: {Errors}");
            return Output;
        }

        public void Failed(int code, params string[] phrases)
        {
            Assert.All(phrases, phrase => Assert.Contains(phrase, Errors));
            Assert.Equal(code, Code);
        }
    }
}
