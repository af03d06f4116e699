using System.Text;

namespace Quorate.Dashboard.Model;

/// <summary>The object of a detail page, as the archived rows name it.</summary>
/// <param name="Facet">The list that has the object's rows: one of <see cref="SystemFacets"/>.</param>
/// <param name="Name">Empty for the primary server of a system.</param>
/// <param name="HasReaders">Whether consumer groups read the object.</param>
internal sealed record DetailTarget(string Facet, string System, string Name, bool HasReaders = false)
{
    /// <param name="address">From the root on.</param>
    /// <returns>Null if the page is not about one such object.</returns>
    public static DetailTarget? Of(string address)
    {
        return (address.Split('?', '#')[0], Parameter(SystemPlaces.SystemField)) switch
        {
            (Addresses.Queues + "/detail", _) when Parameter("queue") is { } queue => new(SystemFacets.Queues, SystemView.Own, queue),
            (Addresses.JobQueues, { } system) when Parameter("queue") is { } queue => new(SystemFacets.Queues, system, queue),
            (TopicPlaces.TopicPath, { } system) when Parameter("topic") is { } topic => new(SystemFacets.Queues, system, topic, HasReaders: true),
            (KeyPlaces.StreamPage, { } system) when Parameter("stream") is { } stream =>
                new(SystemFacets.Queues, system, Encoding.UTF8.GetString(EscapedNames.Unescape(stream)), HasReaders: true),
            (TopicPlaces.GroupPath, { } system) when Parameter("group") is { } name => new(SystemFacets.Lag, system, name),
            (KeyPlaces.ServerPage, { } system) => new(SystemFacets.Members, system, Parameter(KeyPlaces.ServerField) ?? ""),
            _ => null,
        };

        string? Parameter(string name) => ObjectAddresses.Parameter(address, name);
    }
}
