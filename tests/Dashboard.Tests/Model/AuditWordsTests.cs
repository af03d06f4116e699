using Quorate.Dashboard.Model;

namespace Quorate.Dashboard.Tests.Model;

public class AuditWordsTests
{
    [Theory]
    [InlineData("Propose", "done", "proposed")]
    [InlineData("putKey", "done", "put key")]
    [InlineData("ForceReleaseLock", "done", "force-released lock")]
    [InlineData("StopNode", "done", "stopped node")]
    [InlineData("RetryParked", "done", "retried parked")]
    [InlineData("DeleteKey", ErrorCodes.Forbidden, "tried to delete key")]
    public void Past_ReportsWhatHappened(string operation, string result, string words) => Assert.Equal(words, AuditWords.Past(operation, result));
}
