using System.Text.RegularExpressions;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Hosting;

namespace Quorate.Dashboard.Tests.Resources;

/// <summary>The console translates the gateway's messages by code and arguments, never by their English wording.</summary>
public class MessageTests
{
    private static readonly Text English = new();
    private static readonly Text Chinese = new() { Language = Text.Chinese };

    [Fact]
    public void Templates_HaveTheSameCodesAndPlaceholders_InBothLanguages() => Assert.Equal(
        MessageTemplates.English.Select(each => $"Message.{each.Key} {Placeholders(each.Value)}").Order(),
        TextTests.Chinese.Where(each => each.Key.StartsWith("Message.", StringComparison.Ordinal))
            .Select(each => $"{each.Key} {Placeholders(each.Value)}").Order());

    [Fact]
    public void Gateway_GivesEachTemplateItsArguments()
    {
        var sources = Directory.EnumerateFiles(Path.Combine(TextTests.Source, "..", "Gateway"), "*.cs", SearchOption.AllDirectories)
            .Select(File.ReadAllText).Where(source => source.Contains("CodedMessage.Of(", StringComparison.Ordinal)).ToList();
        var literal = sources.SelectMany(source => Regex.Matches(source, @"CodedMessage\.Of\(\s*""([\w.]+)""")).Select(match => match.Groups[1].Value);
        var missing =
            from template in MessageTemplates.English
            where template.Key.Contains('.') && !template.Key.StartsWith("alert.", StringComparison.Ordinal)
            from source in sources
            where source.Contains($"\"{template.Key}\"", StringComparison.Ordinal)
            // The timeline of an incident passes on the arguments of an existing message.
            where !source.Contains("CodedMessage.Of(\"leader.elected\", [.. arguments", StringComparison.Ordinal)
            from Match placeholder in Regex.Matches(template.Value, @"\{(\w+)")
            where !source.Contains($"(\"{placeholder.Groups[1].Value}\",", StringComparison.Ordinal)
            select $"{template.Key} {placeholder.Groups[1].Value}";

        Assert.NotEmpty(sources);
        Assert.Empty(literal.Except(MessageTemplates.English.Keys));
        Assert.Empty(missing);
    }

    [Fact]
    public void Event_WithACode_UsesTheLanguageAndItsFormats_WhateverItsWording()
    {
        var message = CodedMessage.Of("leader.elected_after_gap", ("node", "n2"), ("term", 7), ("cause", "timeout"), ("leaderlessMs", 1_177_000));
        var item = Event(message) with { Message = "Reworded." };

        Assert.Equal("n2 became the leader in term 7 (the previous leader timed out) after 1,177,000 ms without a leader.", message.ToEnglish());
        Assert.Equal("n2 became the leader in term 7 (the previous leader timed out) after 19\u202fmin without a leader.", English.Details(item));
        Assert.Equal("n2 成为任期 7 的领导者（前任领导者超时），此前 19\u202f分钟 没有领导者。", Chinese.Details(item));
        Assert.Null(Chinese.What(item));
    }

    [Fact]
    public void Arguments_ThatLookLikePlaceholdersOrWords_StayText() => Assert.Equal(
        "操作员强制释放了 resigned 持有的 {holders}。 原因：{0} {lock}",
        Chinese.Details(Event(CodedMessage.Of("lock.forced", ("lock", "{holders}"), ("holders", "resigned"), ("reason", "{0} {lock}")))));

    [Theory]
    [InlineData(null)]
    [InlineData("from.a.newer.gateway")]
    [InlineData("lock.forced")]
    public void Event_WithoutAKnownCodeOrItsArguments_IsShownInEnglish(string? code)
    {
        var item = new EventView(1, default, "system.lock.forced", "warning", "a", "a was taken from b.")
        {
            Code = code,
            Arguments = code is null ? null : new Dictionary<string, string>(),
        };

        Assert.Equal((item.Message, item.Message), (English.Details(item), Chinese.Details(item)));
        Assert.Equal("a 被操作员强制释放", Chinese.What(item));
    }

    [Fact]
    public void Alert_IsTranslatedLikeItsProblem()
    {
        var problem = new HealthProblem(ProblemKinds.DeadLetters, "warning", "mail", default, 2890, null, "mail has dead letters.", "").Completed();
        var item = Event(AlertMessages.Of("alert.resolved", problem)) with { Subject = problem.Subject };

        Assert.Equal(("Resolved: mail has dead letters.", $"已恢复：{Chinese.Of(problem)}"), (English.Details(item), Chinese.Details(item)));
    }

    [Fact]
    public void MembershipWarnings_AreTranslatedByCode()
    {
        var quorum = new QuorumView([], [], 1, 0);
        var change = new MemberChange("n1", true, quorum, quorum, ["Any wording.", "No code."])
        {
            CodedWarnings = [CodedMessage.Of("membership.last_voter", ("node", "n1"))],
        };

        Assert.Equal(["n1 是最后一个投票节点，不能移除。", "No code."], Chinese.WarningsOf(change));
    }

    private static EventView Event(CodedMessage message) => message.ToEvent(default, "system.leader.elected", "info", "n2");

    private static string Placeholders(string template) => string.Concat(Regex.Matches(template, @"\{.*?\}").Select(match => match.Value).Order());
}
