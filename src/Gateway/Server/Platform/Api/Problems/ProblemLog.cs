namespace Quorate.Server.Platform.Api.Problems;

internal static partial class ProblemLog
{
    [LoggerMessage(EventId = 3002, Level = LogLevel.Error, Message = "{Method} {Path} failed unexpectedly, trace {TraceId}")]
    public static partial void Unexpected(ILogger logger, string method, string path, string traceId, Exception error);
}
