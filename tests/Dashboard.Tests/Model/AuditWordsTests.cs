using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;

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
    [InlineData("acquireLock", "lock_queued", "waited to acquire lock")]
    [InlineData("takeTask", "no_task", "tried to take task")]
    [InlineData("purgeQueue", "unchanged", "tried to purge queue")]
    [InlineData("forceReleaseLock", "approval_waits", "requested approval to force-release lock")]
    [InlineData("forceReleaseLock", "approval_used", "used an approval to force-release lock")]
    [InlineData("putKey", "motion_pending", "requested approval to put key")]
    [InlineData("voteOnMotion", "motion_rejected", "voted on motion")]
    public void Past_ReportsWhatHappened(string operation, string result, string words) =>
        Assert.Equal(words, OperationWords.Past(operation, result));

    [Theory]
    [InlineData("forceReleaseLock", "done", "已强制释放锁")]
    [InlineData("BreakGlass", "done", "已紧急提权")]
    [InlineData("deleteKey", ErrorCodes.Forbidden, "尝试删除键")]
    [InlineData("deleteKey", "approval_waits", "申请批准删除键")]
    [InlineData("deleteWidget", "done", "deleted widget")]
    public void Past_InChinese_IsTranslatedWhollyOrNotAtAll(string operation, string result, string words) =>
        Assert.Equal(words, AuditWords.Past(operation, result, new Text { Language = Text.Chinese }));
}
