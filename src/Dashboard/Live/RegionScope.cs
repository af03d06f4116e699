namespace Quorate.Dashboard.Live;

/// <summary>The region that a part of a page is about: what it tells, and where requests go.</summary>
/// <param name="Id">Null: all are shown, and this is the gateway's own; or there is only one.</param>
public sealed record RegionScope(string? Id, LiveState Live, QuorateClient Client, Curl Curl)
{
    /// <summary>Sends the requests to the region of a row. Null changes nothing.</summary>
    internal RegionScope In(string? region) => region is null ? this : this with { Client = Client.In(region), Curl = Curl.In(region) };
}

/// <summary>A component that reads and acts in the region it is about.</summary>
public abstract class RegionalComponent : ComponentBase
{
    /// <summary>Given by <see cref="Components.Controls.EachRegion"/>; elsewhere the region that the console shows.</summary>
    [CascadingParameter]
    protected RegionScope Scope { get; set; } = default!;

    protected LiveState Live => Scope.Live;

    protected LiveStore Store => Live.Store;

    protected QuorateClient Client => Scope.Client;

    protected Curl Curl => Scope.Curl;

    /// <summary>An address of the console in the same region, unless it names one itself.</summary>
    protected string Here(string address) => ShownRegion.Keep(address, Scope.Id);
}
