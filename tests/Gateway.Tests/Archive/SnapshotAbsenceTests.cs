using Quorate.Gateway.Operations.History;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Tests.Archive;

public sealed class SnapshotAbsenceTests
{
    private static readonly DateTimeOffset Noon = new(2026, 3, 4, 12, 0, 0, TimeSpan.Zero);

    /// <summary>The overview was evicted until noon, and the buffer begins an hour later.</summary>
    [Theory]
    [InlineData(-10, RecordKinds.Overview, SnapshotAbsences.Evicted)]
    [InlineData(1, RecordKinds.Overview, SnapshotAbsences.Evicted)]
    [InlineData(-10, RecordKinds.Picture, SnapshotAbsences.NotRecorded)]
    [InlineData(30, RecordKinds.Overview, SnapshotAbsences.NotRecorded)]
    [InlineData(61, RecordKinds.Overview, SnapshotAbsences.Delayed)]
    public void MissingSnapshot_HasItsCause(int minute, string kind, string expected)
    {
        var problem = SnapshotAbsence.Explain(
            Noon.AddMinutes(minute), Noon.AddHours(1), [new(RecordKinds.Overview, Noon)], kind);

        Assert.Equal(ErrorCodes.NotArchived, problem.Kind.Code);
        Assert.Equal(expected, problem.Extensions[SnapshotAbsences.ProblemMember].GetString());
    }
}
