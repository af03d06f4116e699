using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>Rows are shared by all callers, so they hide the holders of an attached system's locks.</summary>
internal static class LockHolders
{
    /// <summary>Adds the holders to a current row, if the caller has the grant on its payloads.</summary>
    public static SystemLock Reveal(SystemLock row, HttpContext context)
    {
        var regions = context.RequestServices.GetRequiredService<RegionSet>();
        if (row.System == SystemView.Own || regions.Find(row.Region ?? regions.First.Id) is not { } region)
        {
            return row;
        }

        var services = context.RequestServices.GetRequiredService<RegionServices>().Of(region);
        var picture = services.GetRequiredService<SystemSet>().Find(row.System)?.Picture;
        var payloads = new PayloadAccess(context, services, row.System, row.Name);
        if (payloads.IsHidden || picture?.HiddenLocks.GetValueOrDefault(row.Id) is not { } held)
        {
            return row;
        }

        // One record for the system, because the names of locks can change all the time.
        payloads.NoteRead(AuditContexts.ResourceOf(Routes.OfSystem(row.System, SystemFacets.Locks)));
        return row with { Holders = held.Holders, FirstWaiter = held.FirstWaiter };
    }
}
