namespace Quorate.Node.Commands;

/// <summary>
/// Passes each message on as a string. The logging pipeline is generic in the message's arguments, so the runtime would otherwise compile it again for
/// each new kind of message, and several kinds first occur during a failover. The console shows only the text anyway.
/// </summary>
/// <param name="inner">Null formats every message and discards it.</param>
internal sealed class PlainLogger(ILogger? inner) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner?.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => inner?.IsEnabled(logLevel) ?? true;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        Write(logLevel, eventId, formatter(state, exception), exception);

    private void Write(LogLevel level, EventId id, string message, Exception? error) => inner?.Log(level, id, message, error, (text, _) => text);
}
