using Quorate.Core.StateMachine.Audit;
using Quorate.Gateway.Tests.Systems;
using Quorate.Node.Access;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Audit;

/// <summary>Actions on attached systems, which write no log entry of their own.</summary>
[Collection(GuardedFixture.Servers)]
public sealed class ActionRecordTests(GuardedFixture gateways)
{
    [RedisFact]
    public async Task Action_IsDurableBeforeItsResponse_AndIsFoundByThePlainName()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("SET audited:key 1");
        await using var system = await Fronted.AddAsync(gateways, $"redis://{redis.Address}?allow=delete-key");
        var file = Path.Combine(gateways.Plain.Service<ClusterOptions>().DataDirectory, "audit", "unreported.json");
        var replicated = new TaskCompletionSource();

        // Unlike Changed, Applied is raised before the write is answered, and so before the note leaves the file.
        gateways.Plain.Cluster.Applied += OnApplied;

        await system.ActAsync(SystemActions.DeleteKey, "audited:key");

        // In this order, because the note leaves the file after it has entered the log.
        Assert.True(IsInFile() || replicated.Task.IsCompleted);
        gateways.Plain.Cluster.Applied -= OnApplied;
        await system.UntilAsync(async () => (await SearchAsync("audited:key")).Count > 0);
        Assert.Equal(1, Assert.Single(await SearchAsync("audited%3Akey")).Count);

        async Task<IReadOnlyList<AuditEntry>> SearchAsync(string text) =>
            (await gateways.Admin.ListAuditAsync(operation: "actOnSystem", search: text)).Items;

        void OnApplied(AppliedEntry entry)
        {
            var notes = entry.Events.OfType<AuditReported>().SelectMany(report => report.Notes);
            if (notes.Any(note => note.Context.Resource.Contains("audited%3Akey", StringComparison.Ordinal)))
            {
                replicated.TrySetResult();
            }
        }

        bool IsInFile()
        {
            try
            {
                return SharedFile.ReadAllText(file).Contains("audited%3Akey", StringComparison.Ordinal);
            }
            catch (FileNotFoundException)
            {
                return false;
            }
        }
    }
}
