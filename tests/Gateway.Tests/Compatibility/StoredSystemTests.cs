using Microsoft.AspNetCore.DataProtection;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Tests.Systems;
using Quorate.Node.Access;

namespace Quorate.Gateway.Tests.Compatibility;

/// <summary>During an upgrade, gateways of two versions read the same stored connection strings.</summary>
[Collection(GuardedFixture.Name)]
public sealed class StoredSystemTests(GuardedFixture gateways)
{
    [Fact]
    public async Task OperationOfALaterVersion_ShowsTheSystemAsDown()
    {
        using var kafka = new StubKafka();
        await using var system = new Fronted(gateways);
        var systems = gateways.Plain.Service<SystemSet>();
        var put = SystemSet.Kept.Put(system.Name, systems.Protector.Protect($"kafka://{kafka.Address}?allow=later"));

        await gateways.Plain.Service<ClusterClient>().ExecuteAsync(put, WriteOptions.None, default);
        await systems.FollowAsync();

        await system.UntilAsync(view => view is { Freshness: SystemFreshness.Down, Gaps: [var gap] } && gap.Why.Contains("earlier version"));
    }
}
