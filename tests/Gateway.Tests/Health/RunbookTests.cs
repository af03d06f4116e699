using Quorate.Gateway.Operations.Health;

namespace Quorate.Gateway.Tests.Health;

public sealed class RunbookTests
{
    /// <summary>The heading is the rule's name, so that an alert can link to its entry.</summary>
    [Fact]
    public void Runbook_HasAnEntryForEachBuiltInRule_UnderItsSeverity()
    {
        var entries =
            from section in File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "docs/operations/runbook.md")).Split("\n## ").Skip(1)
            from entry in section.Split("\n### ").Skip(1)
            select $"{section.Split('\n')[0].ToLowerInvariant()} {entry.Split('\n')[0]}";

        Assert.Equal(HealthRules.All.Select(rule => $"{rule.Severity} {rule.Name}").Order(StringComparer.Ordinal), entries.Order(StringComparer.Ordinal));
    }
}
