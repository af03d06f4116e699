using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Model;

public class ProblemValueTests
{
    [Theory]
    [InlineData("is more than 1,172", true)]
    [InlineData("was more than 1,172", true)]
    [InlineData("is 1,172", false)]
    public void CappedCount_IsABound_InFactsAndTranslations(string count, bool isBound)
    {
        var problem = IncidentExamples.Alert(ProblemKinds.ReaderStuck, "jobs/senders/mail").Problem with
        {
            Value = 1172,
            Message = $"'senders' in jobs has stopped and {count} records behind 'mail'.",
        };
        problem = problem.Completed();

        var facts = new Text().Facts(problem.AsGroup());
        var translated = new Text { Language = Text.Chinese }.Of(problem);

        Assert.EndsWith("1,172 behind", facts, StringComparison.Ordinal);
        Assert.Equal(isBound, facts.Contains("more than 1,172", StringComparison.Ordinal));
        Assert.Equal(isBound, translated.Contains("超过 1,172", StringComparison.Ordinal));
    }
}
