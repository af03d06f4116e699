using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Views;

/// <summary>Decides which saved views, and which of their systems and prefixes, a caller may see.</summary>
internal static class ViewAccess
{
    /// <summary>A view that selects only what the caller may not read belongs to another team, like its name.</summary>
    public static bool Sees(Rights rights, SavedView view) =>
        (view.Systems.Count == 0 || view.Systems.Any(system => MayRead(rights, system)))
        && (view.Prefixes.Count == 0 || view.Prefixes.Any(prefix => MayReadPartOf(rights, prefix)));

    public static bool MayRead(Rights rights, string system) => system == SystemView.Own || rights.ReadsPartOf(system);

    public static bool MayReadPartOf(Rights rights, string prefix) => AccessAreas.All.Any(
        area => new AccessGrant(AccessAreas.Data, AccessLevels.Read).Covers(area, AccessLevels.Read)
            && area != AccessAreas.Sessions
            && rights.PartsOf(area, AccessLevels.Read, prefix).Count > 0)
        || rights.View.Grants.Select(SystemRights.ObjectPrefixOf).OfType<string>()
            .Any(granted => granted.StartsWith(prefix, StringComparison.Ordinal) || prefix.StartsWith(granted, StringComparison.Ordinal));
}
