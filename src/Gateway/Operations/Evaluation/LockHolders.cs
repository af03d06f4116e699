using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>Rows are shared by all callers, so they hide the holders of an attached system's locks.</summary>
internal sealed class LockHolders(RegionSet regions, RegionServices services)
{
    /// <summary>Adds the holders to a current row, if the caller has the grant on its payloads.</summary>
    public SystemLock Reveal(SystemLock row, Rights rights)
    {
        var picture = RegionThatReveals(row, rights)?.GetRequiredService<SystemSet>().Find(row.System)?.Picture;
        if (picture?.HiddenLocks.GetValueOrDefault(row.Id) is not { } held)
        {
            return row;
        }

        return row with { Holders = held.Holders, FirstWaiter = held.FirstWaiter };
    }

    /// <summary>Records that a caller receives the holders that <see cref="Reveal"/> added to current rows.</summary>
    public void Audit(IEnumerable<SystemRow> rows, HttpContext caller)
    {
        var revealed = rows.OfType<SystemLock>().Where(row => RegionThatReveals(row, caller.Rights()) is not null);

        // One record for each system, because the names of locks can change all the time.
        foreach (var row in revealed.DistinctBy(row => (row.Region, row.System)))
        {
            new PayloadAccess(caller, RegionOf(row)!, row.System, row.Name)
                .NoteRead(AuditContexts.ResourceOf(Routes.OfSystem(row.System, SystemFacets.Locks)));
        }
    }

    private IServiceProvider? RegionThatReveals(SystemLock row, Rights rights)
    {
        if (row.System == SystemView.Own || RegionOf(row) is not { } region)
        {
            return null;
        }

        var policy = region.GetService<IPayloadPolicies>()?.PolicyOf(row.System, null);
        return policy is null || PayloadPolicies.Allows(policy, rights.View.Grants, row.System, row.Name) ? region : null;
    }

    /// <returns>Null for a remote region.</returns>
    private IServiceProvider? RegionOf(SystemLock row) =>
        regions.Find(row.Region ?? regions.First.Id) is { } region ? services.Of(region) : null;
}
