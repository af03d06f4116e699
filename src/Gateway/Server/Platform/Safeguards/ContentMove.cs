using System.Text;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Platform.Safeguards;

/// <summary>
/// The stored content that one request copies or moves. Content must not reach a place where the caller can read it, under any name and
/// through any attached system, unless the caller could read it before.
/// </summary>
internal sealed class ContentMove(ActionInfo action, string target, SystemActionRequest request)
{
    private ContentDestination Kind => action.Declared.MovesTo;

    /// <summary>
    /// The object that receives the content and needs a grant of its own; null if the content stays in the target.
    /// </summary>
    public string? Destination => Kind switch
    {
        ContentDestination.None or ContentDestination.ReadyJobs or ContentDestination.DeadJobs => null,
        ContentDestination.Queue => request.To,
        ContentDestination.Key => request.To is null ? null : Unescape(request.To),
        _ => SystemRights.Whole,
    };

    private string Source => action.About == ActionObject.Key ? Unescape(request.Key ?? target) : target;

    /// <param name="own">The system of the request.</param>
    /// <param name="all">All attached systems of the process, including that one.</param>
    /// <exception cref="RefusedRequestException">The move would reveal payloads to the caller.</exception>
    public void RequireNoDisclosure(HttpContext context, SystemNames own, IEnumerable<SystemNames> all)
    {
        var rights = context.Rights();
        if (Kind == ContentDestination.None || Reads(rights, own, SourceNames(own, own)))
        {
            return;
        }

        foreach (var system in all.Where(own.SharesDataWith))
        {
            // Only the system that shows the destination counts for the source, because it may be on another server after all.
            if (Reads(rights, system, DestinationNames(own, system)) && !Reads(rights, system, SourceNames(own, system)))
            {
                var place = Destination is [_, ..] ? $"'{Destination}'" : "another key";
                var payloads = new PayloadAccess(context, context.RequestServices, own.View.Name, Source);
                throw payloads.Denial($"You may read {place} in the system '{system.View.Name}'. Moving content there");
            }
        }
    }

    private static string Unescape(string name) => Encoding.UTF8.GetString(EscapedNames.Unescape(name));

    /// <summary>A namespace precedes the word in the name of a row, and can contain it too.</summary>
    private static IEnumerable<string> DeadSetsOf(string queue) => Enumerable.Range(0, queue.Length)
        .Where(at => queue.AsSpan(at).StartsWith("sidekiq:", StringComparison.Ordinal)).Select(at => queue[..at] + "dead");

    private static bool Reads(Rights rights, SystemNames system, IEnumerable<ObjectName> names)
    {
        var view = system.View;
        return names.SelectMany(name => Candidates(rights, name)).Any(name =>
            rights.ReadsIn(view.Name, name) && PayloadPolicies.Allows(view.Payloads, rights.View.Grants, view.Name, name));
    }

    /// <summary>
    /// If the caller may read any name with a prefix, it may read that prefix or the prefix of one of its grants.
    /// </summary>
    private static IEnumerable<string> Candidates(Rights rights, ObjectName name)
    {
        var granted = rights.View.Grants.Select(grant => grant.Prefix.Split('/', 2)[^1]);
        return granted.Where(prefix => name.IsPrefix && prefix.StartsWith(name.Name, StringComparison.Ordinal)).Prepend(name.Name);
    }

    private IEnumerable<ObjectName> SourceNames(SystemNames own, SystemNames system)
    {
        if (action.About != ActionObject.JobQueue)
        {
            return system.CurrentNamesOf(Source);
        }

        // The queue's list does not count: the jobs come from other keys, such as the set of dead jobs.
        var lists = own.ReadyListsOf(target).ToList();
        return lists.SelectMany(system.CurrentNamesOf).Where(name => !lists.Contains(name.Name)).Append(new(target));
    }

    private IEnumerable<ObjectName> DestinationNames(SystemNames own, SystemNames system) => Kind switch
    {
        ContentDestination.ReadyJobs when request is { Jobs: null, ErrorGroup: null, All: not true } => [],
        ContentDestination.ReadyJobs => own.ReadyListsOf(target).SelectMany(system.CurrentNamesOf),
        ContentDestination.DeadJobs => DeadSetsOf(target).Select(key => new ObjectName(key)),
        ContentDestination.Anywhere => [new(SystemRights.Whole, IsPrefix: true)],

        // Routes take the name of a key both as it is and escaped.
        _ when Destination is { } name => [.. system.PossibleNamesOf(name), new(request.To!), new(EscapedNames.Escape(name))],
        _ => [],
    };
}
