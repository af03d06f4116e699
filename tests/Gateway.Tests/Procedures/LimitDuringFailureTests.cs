using System.Text;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Server.Platform.Api.Problems;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Procedures;

namespace Quorate.Gateway.Tests.Procedures;

/// <summary>
/// A run can reach a limit while the sandbox reports its error. On a cold gateway, compiling that code uses up the time
/// limit. These tests use the memory limit, which the same check enforces and which does not depend on a clock.
/// </summary>
public sealed class LimitDuringFailureTests
{
    private static readonly ScriptLimits Limits = ScriptLimits.Quick with { Time = Eventually.Deadline };

    [Theory]
    [InlineData("return { ...args }")]
    [InlineData("return 1n")]
    [InlineData("return new Set()")]
    [InlineData("tx.put('k', new Map())")]
    [InlineData("throw new Error('sold out')")]
    [InlineData("throw { code: 7 }")]
    public void Run_ThatFailsCloseToALimit_ReportsTheErrorOrTheLimit(string statement)
    {
        var sandbox = new Sandbox(Limits);
        var source = $$"""
            function run(tx, args) {
              for (let left = args.characters; left > 0; left -= 30000) 'x'.repeat(Math.min(left, 30000));
              {{statement}};
            }
            """;
        var procedure = new Procedure("close", 1, 1, source, [], null, default);
        var within = 0;
        var beyond = Limits.Bytes;
        Assert.Equal(ProcedureProblems.Failed, FailureAfter(within));
        Assert.Equal(ProcedureProblems.LimitExceeded, FailureAfter(beyond));

        // The bisection ends at the run's last check of its budget.
        while (beyond - within > 1)
        {
            var middle = (within + beyond) / 2;
            var failure = FailureAfter(middle);
            if (failure == ProcedureProblems.Failed)
            {
                within = middle;
            }
            else
            {
                Assert.Equal(ProcedureProblems.LimitExceeded, failure);
                beyond = middle;
            }
        }

        ProblemKind? FailureAfter(int characters)
        {
            var arguments = Encoding.UTF8.GetBytes($$"""{"id":1234567890123456789,"characters":{{characters}}}""");
            var transaction = new ProcedureTransaction(_ => default, procedure, Rights.All, maxBytes: 1024);
            return sandbox.Run(procedure, arguments, transaction).Failure?.Kind;
        }
    }
}
