using System.Collections.Concurrent;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Platform.Permissions;

/// <summary>
/// Keeps the option <c>payloads</c> of each attached system in the replicated state. Incidents and approvals outlive a system, and its
/// last policy continues to apply to them. A system without a record counts as having the default policy.
/// </summary>
internal sealed class LastPolicies(ClusterClient cluster)
{
    /// <summary>Beyond this number, the oldest record of a removed system is evicted.</summary>
    private const int MaxRecords = 1000;

    private static readonly SharedRecords<string> Records = new(RecordBudget.PayloadPolicies);

    /// <summary>
    /// A gateway records each policy once, so that gateways with different settings do not overwrite each other forever.
    /// </summary>
    private readonly ConcurrentDictionary<string, string> _recorded = new();

    /// <param name="recorded">The policy with which the payloads were stored. Null can be the default of an earlier version.</param>
    /// <returns>Null if the payloads are open. They are hidden while this gateway lacks the state.</returns>
    public string? Of(string system, string? recorded)
    {
        if (Records.ReadCurrent(cluster) is not { } records)
        {
            return PayloadPolicies.None;
        }

        var policy = records.GetValueOrDefault(system)?.Value ?? recorded ?? PayloadPolicies.Default;
        return policy == PayloadPolicies.Open ? null : policy;
    }

    /// <summary>A policy that cannot be written now is written by a later call.</summary>
    public async Task RecordAsync(IReadOnlyList<SystemView> systems, CancellationToken cancel)
    {
        _recorded.RemoveWhere(each => !systems.Any(system => system.Name == each.Key));
        foreach (var system in systems)
        {
            var policy = system.Payloads ?? PayloadPolicies.Open;
            if (_recorded.GetValueOrDefault(system.Name) != policy && await TryRecordAsync(system.Name, policy, systems, cancel))
            {
                _recorded[system.Name] = policy;
            }
        }
    }

    private async Task<bool> TryRecordAsync(string name, string policy, IReadOnlyList<SystemView> systems, CancellationToken cancel)
    {
        if (!cluster.IsCurrent() || Records.ReadCurrent(cluster) is not { } records)
        {
            return false;
        }

        var stored = records.GetValueOrDefault(name);
        if ((stored?.Value ?? PayloadPolicies.Default) == policy)
        {
            return true;
        }

        if (stored is null && records.Count >= MaxRecords)
        {
            var oldest = records.ExceptBy(systems.Select(system => system.Name), each => each.Key)
                .MinBy(each => each.Value.Revision);
            await Records.TryPutAsync(cluster, oldest.Key, null, oldest.Value.Revision, cancel);
        }

        return await Records.TryPutAsync(cluster, name, policy, stored?.Revision ?? 0, cancel) == true;
    }
}
