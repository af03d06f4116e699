using Quorate.Core.StateMachine.Formats;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;

namespace Quorate.Gateway.Tests.Compatibility;

public sealed class LogFormatTests
{
    /// <summary>An earlier release issued it while the log format had no accounts.</summary>
    private static readonly string PendingToken = $"qrt_{new string('1', 16)}_{new string('a', 32)}";

    [Fact]
    public async Task OldDirectory_IsRaisedAsFarAsItsHold_AndFurtherWithoutOne()
    {
        await using var gateway = new FirstReleaseGateway();
        await gateway.UnpackAsync();
        await File.WriteAllTextAsync(Path.Combine(gateway.DataDirectory, "admin-token"), PendingToken);
        await File.WriteAllTextAsync(Path.Combine(gateway.DataDirectory, "admin-token.pending"), PendingToken);

        await gateway.RestartAsync("--Cluster:Format=11");
        Assert.Equal(
            "The log format is 11 and cannot be raised to 12. This gateway holds it with --format 11 (Cluster:Format).",
            Assert.Single(await ProblemsAtAsync(11)).Sentence(ProblemKinds.FormatOld));

        await gateway.RestartAsync();
        Assert.Empty(await ProblemsAtAsync(FormatTable.Newest));

        async Task<IEnumerable<Finding>> ProblemsAtAsync(int format)
        {
            await Eventually.HoldsAsync(() => gateway.Cluster.Peek(state => state.Formats.Version >= format));
            (await gateway.Api.PutAsync(Routes.Key("after"), """{"value":1}""")).Ok();
            Assert.Equal(format, await gateway.Cluster.ReadAsync(state => state.Formats.Version, default));
            Assert.Equal(PendingToken, gateway.Token);
            return UpgradeRules.OldFormat((UpgradeFacts)new UpgradeRules(gateway.Region).Read(DateTimeOffset.UtcNow)!);
        }
    }
}
