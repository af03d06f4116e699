using System.Text.RegularExpressions;
using System.Xml.Linq;
using Quorate.Dashboard.Tests.Hosting;

namespace Quorate.Dashboard.Tests.Resources;

/// <summary>The English resource files and message templates use the standard terms of the field and the console's number format.</summary>
public class WordingTests
{
    internal static readonly (string Key, string Value)[] English =
    [
        .. Directory.EnumerateFiles(Path.Combine(TextTests.Source, "Resources"), "*.resx").Where(path => !path.EndsWith(".zh.resx", StringComparison.Ordinal))
            .SelectMany(path => XDocument.Load(path).Root!.Elements("data"))
            .Select(data => (data.Attribute("name")!.Value, data.Element("value")!.Value)),
        .. MessageTemplates.English.Select(template => (template.Key, template.Value)),
    ];

    [Theory]
    [InlineData("whoever|somebody|nobody|everybody|anybody|he|his|him", "the caller, a user, no client")]
    [InlineData("answers?|answered", "respond, reachable")]
    [InlineData("asks?|asked|asking", "request")]
    [InlineData("says|tells?|told", "report, notify")]
    [InlineData("hears?|heard", "receive, observe")]
    [InlineData("refuses?|refused|refusing|refusals?", "reject, deny")]
    [InlineData("agrees?|agreed", "approve")]
    [InlineData("carr(y|ies|ied) out|takes? in", "execute, apply")]
    [InlineData("(go|goes|went) on", "continue, resume")]
    [InlineData("at once|anew|under way|if need be", "immediately, again, in progress, optionally")]
    [InlineData("h(old|olds|eld) up", "block, require approval")]
    [InlineData("stands? (at|in|for)", "current step, is a candidate")]
    [InlineData("so (many|often|long)", "the number")]
    [InlineData("g(ive|ives|ave) way|forgets?|forgotten", "evict, expire, delete")]
    [InlineData("cut off|damaged|stranger|elsewhere", "partitioned, corrupt, unauthenticated, remote")]
    [InlineData("believes?|beliefs?|brake|the way back|sign of life", "Raft status, deletion guard, downgrade, heartbeat")]
    [InlineData("settles?|settled", "resolve")]
    [InlineData("act now|can wait|needs? you|went wrong", "critical, warning")]
    [InlineData("^read again|in force|^in time|all of it", "Refresh, Enabled, Time lag, View all")]
    [InlineData("lagging|falling behind|falls behind", "behind")]
    [InlineData("long waits?|long hold|waits? too long in", "stuck, backlogged")]
    [InlineData("vacant|leaderless", "no leader")]
    [InlineData(@"none may fail|tolerates \S+ (more )?failures?", "none can fail, 1 can fail")]
    [InlineData(@"\S+ of \S+ (partitions )?led", "have a leader")]
    [InlineData(@"\d+\s\d{3}|\d{5,}(?! ms)|\d+\sm", "2,890 and 19 min")]
    public void English_AvoidsParaphrases(string paraphrase, string term)
    {
        var found = English.Where(entry => Regex.IsMatch(entry.Value, $@"\b({paraphrase})\b", RegexOptions.IgnoreCase)).ToList();

        Assert.True(found.Count == 0, $"Write \"{term}\" in:\n{string.Join('\n', found)}");
    }

    [Theory]
    [InlineData("从副本", "只读副本")]
    [InlineData("消费者组", "消费组")]
    [InlineData("二进制对象|大对象", "Blob")]
    [InlineData("通知通道", "通知渠道")]
    public void Chinese_HasOneWordForEachTerm(string variant, string term)
    {
        var found = Directory.EnumerateFiles(Path.Combine(TextTests.Source, "Resources"), "*.zh.resx").SelectMany(File.ReadLines)
            .Where(line => Regex.IsMatch(line, variant)).ToList();

        Assert.True(found.Count == 0, $"Write \"{term}\" in:\n{string.Join('\n', found)}");
    }
}
