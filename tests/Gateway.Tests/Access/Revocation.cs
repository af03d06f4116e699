using System.Net;

namespace Quorate.Gateway.Tests.Access;

internal static class Revocation
{
    /// <summary>Repeats a request until the gateway responds with 401.</summary>
    public static Task WaitAsync(Func<Task<HttpStatusCode>> send) => Eventually.HoldsAsync(async () =>
    {
        try
        {
            return await send() == HttpStatusCode.Unauthorized;
        }
        catch (HttpRequestException)
        {
            // The gateway aborts a request that is in flight when the revocation arrives.
            return false;
        }
    });
}
