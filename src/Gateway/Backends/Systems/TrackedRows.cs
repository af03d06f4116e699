using System.Runtime.CompilerServices;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>Chooses the rows that have series once for each poll, instead of for each metric in each second.</summary>
internal sealed class TrackedRows<TRow>(PinnedObjects pinned, Func<SystemPicture, IEnumerable<TRow>> choose)
{
    private readonly ConditionalWeakTable<SystemPicture, Choice> _choices = [];

    public IEnumerable<TRow> Of(SystemPicture system)
    {
        _choices.TryGetValue(system, out var choice);
        if (choice is null || choice.Pinned != pinned.Version)
        {
            choice = new(pinned.Version, [.. choose(system)]);
            _choices.AddOrUpdate(system, choice);
        }

        return choice.Rows;
    }

    private sealed record Choice(object Pinned, List<TRow> Rows);
}
