using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Quorate.Gateway.Tests.Hosting;

/// <summary>The log of a gateway in the test process. It passes errors with an exception to <see cref="GatewayErrors"/>.</summary>
internal sealed class ErrorLog : ILoggerProvider, ILogger
{
    public static void ReplaceConsole(ILoggingBuilder logging) =>
        logging.AddFilter<ConsoleLoggerProvider>(_ => false).AddProvider(new ErrorLog());

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Error;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel) && exception is not null && !IsIntended(exception))
        {
            GatewayErrors.Report($"{formatter(state, exception)}\n{exception}");
        }
    }

    public void Dispose()
    {
    }

    /// <summary>Such an exception would distract from the cause of another test's failure.</summary>
    public static bool IsIntended(Exception exception)
    {
        // The hub rejects a request with a HubException. A request is aborted when a test revokes its token.
        if (exception is HubException or TaskCanceledException { Message: "The request was aborted" })
        {
            return true;
        }

        // Only a fake throws from the test assembly into a gateway.
        return exception.GetBaseException().TargetSite?.Module.Assembly == typeof(ErrorLog).Assembly;
    }
}
