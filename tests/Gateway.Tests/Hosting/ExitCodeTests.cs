using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Hosting;

/// <summary>systemd restarts a process only after a non-zero exit code.</summary>
public sealed class ExitCodeTests
{
    [Theory]
    [InlineData("fault", 1)]
    [InlineData("timeout", 1)]
    [InlineData("signal", 0)]
    public async Task Process_ExitsWithZero_OnlyIfItWasAskedToStop(string cause, int code)
    {
        var work = new TaskCompletionSource();
        using var host = new HostBuilder()
            .ConfigureServices(services => services.AddHostedService(_ => new FakeService(work.Task))).Build();
        await host.StartAsync();
        var exit = GatewayProcess.WaitForExitAsync(host);

        Action end = cause switch
        {
            "fault" => () => work.SetException(new IOException("Injected.")),
            "timeout" => work.SetCanceled,
            _ => host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication,
        };
        end();

        Assert.Equal(code, await exit.WaitAsync(Eventually.Deadline));
    }

    private sealed class FakeService(Task work) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => work.WaitAsync(stoppingToken);
    }
}
