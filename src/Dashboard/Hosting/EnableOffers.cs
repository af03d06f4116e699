using Quorate.Dashboard.Components.Systems;

namespace Quorate.Dashboard.Hosting;

/// <summary>Chooses one of a page's links to the settings of a system: that of the mildest disabled operation.</summary>
internal sealed class EnableOffers
{
    private readonly List<EnableLink> _links = [];

    public void Update(EnableLink link, bool isOffered)
    {
        if (isOffered == _links.Contains(link))
        {
            return;
        }

        if (!_links.Remove(link))
        {
            _links.Add(link);
        }

        foreach (var other in _links)
        {
            other.Redraw();
        }
    }

    public bool Shows(EnableLink link) => _links.Where(other => other.Place == link.Place).MinBy(other => other.Rank) == link;
}
