using System.Text;

namespace Quorate.EndToEnd.Harness;

/// <summary>One run of the gateway's entry point, and what it has printed.</summary>
internal abstract class GatewayRun : IAsyncDisposable
{
    private readonly StringBuilder _output = new();
    private readonly StringBuilder _errors = new();

    public string Output => Text(_output);

    public string Errors => Text(_errors);

    /// <summary>Null while it runs.</summary>
    protected abstract int? ExitCode { get; }

    /// <summary>Waits until the gateway prints the address of its console: <c>console  URL</c>.</summary>
    public async Task<Uri> ConsoleAddressAsync()
    {
        const string Label = "console  ";
        var end = DateTime.UtcNow + Deadlines.ProcessStart;
        while (true)
        {
            var line = Output.Split('\n').FirstOrDefault(line => line.TrimStart().StartsWith(Label, StringComparison.Ordinal));
            if (line is not null)
            {
                return new Uri(line.Trim()[Label.Length..].Split(' ')[0]);
            }

            Assert.True(ExitCode is null, $"The gateway ended with code {ExitCode}: {Output}{Errors}");
            Assert.True(DateTime.UtcNow < end, $"The gateway did not say where its console is: {Output}{Errors}");
            await Task.Delay(20);
        }
    }

    public abstract ValueTask DisposeAsync();

    protected void AppendOutput(string? line) => Append(_output, line);

    protected void AppendError(string? line) => Append(_errors, line);

    private static void Append(StringBuilder text, string? line)
    {
        GatewayErrors.Inspect(line);
        if (line is not null)
        {
            lock (text)
            {
                text.Append(line).Append('\n');
            }
        }
    }

    private static string Text(StringBuilder text)
    {
        lock (text)
        {
            return text.ToString();
        }
    }
}
