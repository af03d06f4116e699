using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;

namespace Quorate.Dashboard.Tests.Model;

/// <summary>Timelines and the list of changes describe an action from its fields, without paths or operation ids.</summary>
public class ActionWordsTests
{
    private static readonly Text English = new();
    private static readonly Text Chinese = new() { Language = Text.Chinese };

    [Theory]
    [InlineData("stopNode", "lab/nodes/n2/stop", "Stopped node: n2", "已停止节点：n2")]
    [InlineData("cutLink", "lab/links/eu/us/cut", "Cut link: eu / us", "已切断链路：eu / us")]
    [InlineData("putSystem", "systems/cache", "Saved system: cache", "已写入系统：cache")]
    [InlineData("putAccount", "access/accounts/bob", "Saved account: bob", "已写入账户：bob")]
    [InlineData("putAlertRule", "alerts/rules/deep", "Saved alert rule: deep", "已写入告警规则：deep")]
    [InlineData("putAlertOverride", "alerts/rules/r/overrides/object/a%2Fb", "Saved alert override: r / a/b", "已写入告警覆盖：r / a/b")]
    [InlineData("deleteSilence", "alerts/silences/7f3a", "Deleted silence", "已取消静默")]
    [InlineData("transferLeadership", "cluster/leadership", "Transferred leadership", "已转移领导权")]
    [InlineData("redriveQueue", "queues/a%2Fb/redrive", "Redrove queue: a/b", "已重新投递死信：a/b")]
    [InlineData("resumeRun", "workflows/billing/runs/r1/resume", "Resumed run: billing / r1", "已恢复运行实例：billing / r1")]
    [InlineData("actOnSystem", "systems/shop/actions/retry-jobs/bull%3Amail", "Retried jobs: bull:mail in shop", "已重试作业：shop 的 bull:mail")]
    public void Action_NamesItsObject_InBothLanguages(string operation, string resource, string english, string chinese)
    {
        var item = new AuditedAction(operation, resource, "done", null).ToEvent(default, "ann") with { Message = "Any wording." };

        Assert.Equal((english, chinese), (English.Details(item), Chinese.Details(item)));
    }

    [Fact]
    public void EveryActionOnASystem_HasChineseWords() => Assert.All(
        typeof(SystemActions).GetFields().Where(field => field.IsLiteral),
        field => Assert.DoesNotMatch(
            "[a-z]", Chinese.Sentence(
                new AuditedAction("actOnSystem", $"systems/1/actions/{field.GetRawConstantValue()}/2", "done", null))));

    [Theory]
    [InlineData("kv/a", ErrorCodes.NoQuorum, "retry", "Tried to save key: a", ErrorCodes.NoQuorum)]
    [InlineData("kv/a: no_quorum (approved)", "done", null, "Saved key: a: no_quorum (approved)", null)]
    [InlineData("kv/a", "done", "x) kv/a: no_quorum (y", "Saved key: a", null)]
    public void ErrorAndReason_StayApartFromTheName(
        string resource, string result, string? reason, string sentence, string? error)
    {
        var item = new AuditedAction("putKey", resource, result, reason).ToEvent(default, "ann");

        Assert.Equal((sentence, error, reason), English.Message(new("action", "nearby", SystemView.Own, "ann", item)));
    }

    [Fact]
    public void Alert_KeepsItsCauseInChinese_AndHasNoAccount()
    {
        var full = new HealthProblem(
            ProblemKinds.SystemDegraded, "critical", "cache/writes", default, 1, "a:1", "cache rejects writes.", "")
        {
            Cause = SystemCauses.OutOfMemory,
        }.Completed();
        var item = AlertMessages.Of("alert.fired", full)
            .ToEvent(default, "system.alert.fired", full.Severity, full.Subject, full.Kind);

        Assert.Equal("cache：Redis 已达到 maxmemory，拒绝写入。", Chinese.Details(item));
        Assert.Null(item.Account());
    }
}
