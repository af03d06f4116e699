using System.ComponentModel;
using Quorate.Gateway.Backends.Systems;
using StackExchange.Redis;

namespace Quorate.Gateway.Operations.Demo;

/// <summary>Attaches a Redis with sample job queues if <c>redis-server</c> is installed. The gateway's start does not wait for it.</summary>
internal sealed partial class DemoJobs(SystemSet systems, ILogger<DemoJobs> logger) : BackgroundService
{
    public const string SystemName = "demo-redis";

    private static readonly string[] Errors =
    [
        "SMTP 421: the mail server is busy", "SMTP 421: the mail server is busy", "SMTP 421: the mail server is busy",
        "Template 'receipt' has no variable 'total'", "Template 'receipt' has no variable 'total'", "The recipient's address is not valid",
    ];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (DemoRedisServer.Find() is not { } program)
        {
            return;
        }

        try
        {
            await using var server = new DemoRedisServer(program);
            await server.WaitUntilListeningAsync(stoppingToken);
            await RunAsync(server, stoppingToken);
        }
        catch (Exception error) when (error is Win32Exception or IOException or RedisException or TimeoutException)
        {
            LogUnavailable(logger, error.Message);
        }
    }

    private static object Mail() => new { order = Random.Shared.Next(1000, 9999), to = $"customer-{Random.Shared.Next(1, 99)}@shop.example" };

    private static Task FailAsync(DemoJobQueue queue, int number) => queue.AddFailedAsync("send-receipt", Mail(), Errors[number % Errors.Length]);

    [LoggerMessage(3005, LogLevel.Warning, "The demo continues without its Redis: {Reason}")]
    private static partial void LogUnavailable(ILogger logger, string reason);

    private async Task RunAsync(DemoRedisServer server, CancellationToken stop)
    {
        await using var mails = await DemoJobQueue.ConnectAsync(server, "mails");
        await using var thumbnails = await DemoJobQueue.ConnectAsync(server, "thumbnails");
        await thumbnails.PauseAsync();
        await Task.WhenAll(
        [
            .. Enumerable.Range(0, 3 * Errors.Length).Select(number => FailAsync(mails, number)),
            .. Enumerable.Range(1, 8).Select(hours => mails.AddAsync("send-reminder", Mail(), TimeSpan.FromHours(hours))),
            .. Enumerable.Range(1, 12).Select(number => thumbnails.AddAsync("resize", new { image = $"products/{number}.jpg", width = 320 })),
        ]);

        // The server is private to the demo, so every operation is allowed.
        var allowed = string.Join(',', OperationGroups.Allowable("redis"));
        await systems.AttachAsync(SystemName, $"redis://:{server.Password}@{server.Address}?allow={allowed}", stop);
        await Task.WhenAll(
            RepeatAsync(_ => mails.WorkAsync(stop), TimeSpan.FromMilliseconds(100)),
            RepeatAsync(_ => thumbnails.WorkAsync(stop), TimeSpan.FromMilliseconds(500)),
            RepeatAsync(_ => mails.AddAsync("send-receipt", Mail()), TimeSpan.FromSeconds(1)),
            RepeatAsync(number => FailAsync(mails, number), TimeSpan.FromMinutes(2)));

        async Task RepeatAsync(Func<int, Task> step, TimeSpan pause)
        {
            for (var number = 0; !server.Exited.IsCompleted; number = (number + 1) % Errors.Length)
            {
                await Task.Delay(pause, stop);
                try
                {
                    await step(number);
                }
                catch (Exception error) when (error is RedisException or TimeoutException)
                {
                    DemoLog.Waiting(logger, error.Message);
                }
            }
        }
    }
}
