using System.Net;
using System.Net.Sockets;
using System.Threading.RateLimiting;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Platform.Permissions;

/// <summary>
/// How much one account may ask of this gateway, and how often somebody at one address may fail to say who he is. Only failures count there: whoever has a good token is not shut out by
/// others at his address. Passwords can be guessed, and are not looked at any more then.
/// </summary>
internal sealed class RequestLimits(IConfiguration configuration, RejectionLog? rejections = null)
{
    /// <summary>Whoever has an address of IPv6 has all of its network.</summary>
    private const int NetworkBytes = 8;

    /// <summary>Steps of signing in that one address may take in a minute, beside those that may fail.</summary>
    private const int StepsPerMinute = 600;

    /// <summary>Requests of one address for what everybody may have, such as the files of the console, of which a page takes some dozens. No more than an account may.</summary>
    private const int VisitsPerSecond = 1000;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly TokenBuckets<IPAddress> _visits = new(Math.Min(VisitsPerSecond, GatewayConfiguration.RequestsPerSecond(configuration)), Second);
    private readonly TokenBuckets<IPAddress> _failures = new(GatewayConfiguration.FailuresPerMinute(configuration), Minute);
    private readonly TokenBuckets<IPAddress> _steps =
        new(int.CreateSaturating((long)GatewayConfiguration.FailuresPerMinute(configuration) + StepsPerMinute), Minute);

    private readonly TokenBuckets<string> _requests = new(GatewayConfiguration.RequestsPerSecond(configuration), Second);

    /// <returns>What to answer when his account has asked too much; null when it has not.</returns>
    public ProblemResult? Asked(Caller caller)
    {
        using var lease = _requests.Acquire(caller.Owner.Suffix);
        return lease.IsAcquired ? null : Refusal(lease, "Your account has exceeded its request rate limit.");
    }

    /// <summary>Somebody did not say who he is, or nothing that is true.</summary>
    /// <returns>What to answer when that happened too often; null when it did not.</returns>
    public ProblemResult? Failed(HttpContext context)
    {
        var limited = Count(_failures, context);
        if (limited is not null)
        {
            rejections?.Write(context, "The address has exceeded Auth:FailuresPerMinute. Further causes are not logged.");
        }

        return limited;
    }

    /// <summary>Somebody takes a step of signing in, whatever comes of it.</summary>
    /// <returns>What to answer when his address has taken too many; null when it has not.</returns>
    public ProblemResult? Tries(HttpContext context) => Count(_steps, context);

    /// <summary>Somebody asks for what everybody may have.</summary>
    /// <returns>What to answer when his address has asked too much; null when it has not.</returns>
    public ProblemResult? Visits(HttpContext context) => Count(_visits, context, "Too many requests came from your address.");

    /// <returns>What to answer when the next failure at this address would be one too many; null when it would not.</returns>
    public ProblemResult? HasFailed(HttpContext context) => _failures.IsEmpty(Place(context)) ? Failed(context) : null;

    private static ProblemResult? Count(
        TokenBuckets<IPAddress> buckets, HttpContext context, string detail = "Too many sign-in attempts came from your address.")
    {
        using var lease = buckets.Acquire(Place(context));
        return lease.IsAcquired ? null : Refusal(lease, detail);
    }

    private static ProblemResult Refusal(RateLimitLease lease, string detail) =>
        new(ApiProblems.Overloaded, detail) { RetryAfterMs = lease.TryGetMetadata(MetadataName.RetryAfter, out var wait) ? Math.Max((int)wait.TotalMilliseconds, 1) : 1000 };

    private static IPAddress Place(HttpContext context) => context.Connection.RemoteIpAddress switch
    {
        null => IPAddress.None,
        { IsIPv4MappedToIPv6: true } address => address.MapToIPv4(),
        { AddressFamily: AddressFamily.InterNetworkV6 } address => new IPAddress([.. address.GetAddressBytes().Take(NetworkBytes), .. new byte[NetworkBytes]]),
        var address => address,
    };
}
