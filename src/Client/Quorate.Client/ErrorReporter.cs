using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Quorate.Client;

/// <summary>
/// Reports the errors that a background loop survives: to the application's callback, otherwise to its logger, otherwise to standard error.
/// Reporting never throws.
/// </summary>
/// <param name="activity">What the loop does, such as <c>Renewing the lock 'a'</c>.</param>
internal sealed class ErrorReporter(string activity, Action<Exception>? callback = null, ILogger? logger = null)
{
    /// <summary>An outage fails every attempt in the same way, and is logged once in this time.</summary>
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromSeconds(30);

    private Logged? _lastOutage;

    public void Report(Exception error) =>
        Report(error, error is QuorateException or SyncBackendException or HttpRequestException or TimeoutException);

    /// <summary>A handler's exception is never an outage: it is logged each time, with its causes.</summary>
    /// <param name="work">What has failed, if that is more specific than the loop's activity.</param>
    public void ReportFromHandler(Exception error, string? work = null) =>
        new ErrorReporter(work ?? activity, callback, logger).Report(error, isOutage: false);

    /// <summary>Adds properties to all that the application logs until the scope is disposed.</summary>
    public IDisposable? BeginScope(params KeyValuePair<string, object?>[] properties) => logger?.BeginScope(properties);

    /// <summary>Calls every handler of an event, also after one has thrown.</summary>
    public void Raise<T>(Action<T>? handlers, T value)
    {
        foreach (var handler in handlers?.GetInvocationList() ?? [])
        {
            try
            {
                ((Action<T>)handler)(value);
            }
            catch (Exception error)
            {
                Report(error);
            }
        }
    }

    private void Report(Exception error, bool isOutage)
    {
        if (callback is null)
        {
            Log(error, isOutage);
            return;
        }

        try
        {
            callback(error);
        }
        catch (Exception failure)
        {
            Log(new AggregateException("The error callback threw an exception.", failure, error), isOutage: false);
        }
    }

    private void Log(Exception error, bool isOutage)
    {
        if (isOutage)
        {
            if (_lastOutage is { } last && last.Message == error.Message && Stopwatch.GetElapsedTime(last.At) < RepeatAfter)
            {
                return;
            }

            _lastOutage = new Logged(error.Message, Stopwatch.GetTimestamp());
        }

        try
        {
            if (logger is null)
            {
                Console.Error.WriteLine($"Quorate: {activity} failed: {(isOutage ? error.Message : error)}");
            }
            else
            {
                logger.LogWarning(isOutage ? null : error, "{Activity} failed: {Reason}", activity, error.Message);
            }
        }
        catch (Exception)
        {
            // No channel is left, as when the host has disposed its loggers. The loop must still continue.
        }
    }

    private sealed record Logged(string Message, long At);
}
