using System.Diagnostics;
using Quorate.Cli;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>A process of <c>quorate</c> that prints lines until it is interrupted.</summary>
internal sealed class RunningCommand(Shell shell, string arguments) : IDisposable
{
    private readonly Process _process = shell.Start($"exec dotnet \"$CLI\" {arguments}");

    public async Task<string> ReadLineAsync()
    {
        var line = await _process.StandardOutput.ReadLineAsync().WaitAsync(2 * Eventually.Deadline);
        if (line is null)
        {
            Assert.Fail($"The command has ended: {await _process.StandardError.ReadToEndAsync()}");
        }

        return line;
    }

    /// <summary>For a subscription, which shows only by its first message that it has begun.</summary>
    public async Task<string> RepeatUntilLineAsync(Func<Task> publish)
    {
        var line = ReadLineAsync();
        await Eventually.HoldsAsync(async () =>
        {
            await publish();
            return line.IsCompleted;
        });
        return await line;
    }

    /// <returns>The exit code.</returns>
    public async Task<int> TerminateAsync()
    {
        Assert.True(Signals.Send(_process.Id, Signals.Terminate));
        await _process.StandardOutput.ReadToEndAsync().WaitAsync(Eventually.Deadline);
        await _process.WaitForExitAsync().WaitAsync(Eventually.Deadline);
        return _process.ExitCode;
    }

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.Dispose();
    }
}
