using Quorate.Core.StateMachine.Regions;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Tests.Regions;

/// <summary>The error responses for results that only races and full outboxes produce.</summary>
public sealed class RegionProblemTests
{
    [Fact]
    public void OtherConflict_NamesTheConflictToResolve()
    {
        var problem = RegionProblems.Of(new RegionResult.OtherConflict("c7"), default)!;

        Assert.Equal(409, problem.Kind.Status);
        Assert.Equal("c7", problem.Extensions["conflict"].GetString());
    }

    [Fact]
    public void MissingVersion_NamesTheRegionsThatHaveOne()
    {
        var problem = RegionProblems.Of(new RegionResult.NoSuchVersion(["eu", "us"]), default)!;

        Assert.Equal("region", problem.Field);
        Assert.EndsWith("versions from eu, us.", problem.Detail);
    }

    [Fact]
    public void FullOutbox_AsksForARetry()
    {
        var problem = RegionProblems.Of(new RegionResult.OutboxFull(), default)!;

        Assert.Equal(ErrorCodes.OutboxFull, problem.Kind.Code);
        Assert.Equal(5000, problem.RetryAfterMs);
    }
}
