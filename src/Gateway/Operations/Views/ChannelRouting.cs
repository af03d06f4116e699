using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Views;

/// <summary>Limits each notification channel to its saved view.</summary>
internal sealed class ChannelRouting(ChannelStore store, SavedViewStore views)
{
    private static readonly Rights ClusterOnly = new(null, [], [new(AccessAreas.Cluster, AccessLevels.Read)]);

    /// <summary>Returns all channels, with the current definitions of their views.</summary>
    public AlertChannels Refresh(DateTimeOffset now)
    {
        // A view is written before its channel, so it must be read after it.
        var (channels, all) = (store.Refresh(), views.All);
        foreach (var channel in channels.All)
        {
            if (channel.View.View is { } name)
            {
                var scope = all.GetValueOrDefault(name);
                channel.Limit(problem => scope?.Includes(problem) ?? IsOutage(problem), isViewMissing: scope is null, now);
            }
        }

        return channels;
    }

    /// <summary>
    /// Chooses the new problems of one rule that get an alert. The limit applies separately to each view of a channel, and to each grant
    /// on a part of a system, so that many problems outside it cannot displace those within it.
    /// </summary>
    /// <param name="taken">The problems of the rule that already count towards the limit.</param>
    public IEnumerable<T> Choose<T>(
        IEnumerable<T> fresh, Func<T, HealthProblem> problemOf, IReadOnlyList<HealthProblem> taken, DateTimeOffset now)
    {
        var limited = Refresh(now).All.Where(channel => channel.View.View is not null).DistinctBy(channel => channel.View.View);
        return limited.Select(channel => (Func<HealthProblem, bool>)channel.Includes).Concat(Teams()).Prepend(_ => true)
            .SelectMany(includes => fresh.Where(each => includes(problemOf(each))).Take(Visibility.ShownOfAKind - taken.Count(includes)))
            .DistinctBy(each => problemOf(each).Subject);
    }

    private IEnumerable<Func<HealthProblem, bool>> Teams() =>
        views.Cluster.Peek(state => Rights.RolesOf(state.Access).SelectMany(role => role.Grants).ToList())
            .Where(grant => SystemRights.ObjectPrefixOf(grant) is not null).DistinctBy(grant => grant.Prefix)
            .Select(grant => (Func<HealthProblem, bool>)new Rights(null, [], [grant]).Sees);

    /// <summary>Without its view, a channel still receives the critical problems of the cluster itself, which name no application's object.</summary>
    private static bool IsOutage(HealthProblem problem) => problem.Severity == ProblemSeverities.Critical && ClusterOnly.Sees(problem);
}
