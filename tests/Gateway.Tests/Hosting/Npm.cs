using System.Diagnostics;

namespace Quorate.Gateway.Tests.Hosting;

internal static class Npm
{
    /// <summary>Runs npm in a folder and expects that it succeeds.</summary>
    public static async Task RunAsync(string folder, params string[] arguments)
    {
        using var npm = Process.Start(new ProcessStartInfo("npm", arguments) { WorkingDirectory = folder, RedirectStandardOutput = true, RedirectStandardError = true })!;
        var (output, errors) = (npm.StandardOutput.ReadToEndAsync(), npm.StandardError.ReadToEndAsync());
        await npm.WaitForExitAsync();
        Assert.True(npm.ExitCode == 0, $"npm {string.Join(' ', arguments)}: {await output}{await errors}");
    }
}

internal sealed class NodeFactAttribute() : ServerFactAttribute("npm");
