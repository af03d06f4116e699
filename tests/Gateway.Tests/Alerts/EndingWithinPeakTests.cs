using Quorate.Gateway.Operations.Alerts;

namespace Quorate.Gateway.Tests.Alerts;

public sealed class EndingWithinPeakTests
{
    [Theory]
    [InlineData(ProblemKinds.ReaderStuck, 1031, "It had not caught up yet.")]
    [InlineData(ProblemKinds.ReaderStuck, 1010, "Counted.")]
    [InlineData(ProblemKinds.ReaderBehind, 1031, "Counted.")]
    public void Ending_HasNoCountAboveAPeakOfTheSameUnit(string kind, int behind, string message)
    {
        var problem = new HealthProblem(kind, ProblemSeverities.Warning, "jobs/g/s", default, 5, null, "Wrong.", "").Completed();
        var alert = new AlertView("a", kind, AlertStates.Firing, problem, null)
        {
            Peak = new(DateTimeOffset.UnixEpoch, 1010, null, "Wrong."),
        };

        var ending = ProblemAbsence.WithinPeak(new(AlertEndings.Cleared, "Counted."), alert, behind);

        Assert.Equal(message, ending.Message);
    }
}
