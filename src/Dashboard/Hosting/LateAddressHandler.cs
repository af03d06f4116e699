using Microsoft.AspNetCore.WebUtilities;

namespace Quorate.Dashboard.Hosting;

/// <summary>Fills in the gateway's address when a request is sent: a page may be rendered before the host knows its own. Fills in the region that is shown, too.</summary>
internal sealed class LateAddressHandler(Func<Uri> gatewayUrl, Func<string?> region, HttpMessageHandler inner) : DelegatingHandler(inner)
{
    public static readonly Uri Placeholder = new("http://gateway.invalid");

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // A request for all regions must not get a second region parameter.
        var hasRegion = QueryHelpers.ParseQuery(request.RequestUri!.Query).ContainsKey(ShownRegion.Field);
        request.RequestUri = new Uri(gatewayUrl(), ShownRegion.Keep(request.RequestUri.PathAndQuery, hasRegion ? null : region()));
        return base.SendAsync(request, cancellationToken);
    }
}
