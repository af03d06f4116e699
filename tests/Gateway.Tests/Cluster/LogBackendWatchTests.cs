using Microsoft.Extensions.Logging;
using Quorate.Server.Cluster.Nodes;

namespace Quorate.Gateway.Tests.Cluster;

public sealed class LogBackendWatchTests
{
    [Fact]
    public void Check_LogsEachReasonAndEachRecoveryOnce()
    {
        var log = new RecordingLogger();
        var (watch, now) = (new LogBackendWatch(null!, null!, log), DateTimeOffset.UnixEpoch);
        (bool, string?, string?)[] phases = [(true, null, null), (true, "Lost.", null), (false, null, "Denied."), (false, null, null)];

        foreach (var (isDown, failure, trim) in phases)
        {
            for (var second = 0; second < 20; second++)
            {
                watch.Check(new("kafka://a", 2, null, failure, trim, []), isDown ? DateTimeOffset.UnixEpoch : null, now = now.AddSeconds(1));
            }
        }

        Assert.Equal(["3522 respond.", "3522 Lost.", "3523 recovered.", "3524 Denied.", "3525 again."], log.Lines);
    }

    private sealed class RecordingLogger : ILogger<LogBackendWatch>
    {
        /// <summary>The id and the last word of each event.</summary>
        public List<string> Lines { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.Add($"{eventId.Id} {formatter(state, exception).Split(' ')[^1]}");
    }
}
