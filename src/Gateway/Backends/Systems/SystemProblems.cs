using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Systems;

internal static class SystemProblems
{
    public static readonly ProblemKind NotFound = new(ErrorCodes.SystemNotFound, StatusCodes.Status404NotFound, "The system does not exist");
    public static ProblemKind Unavailable => SystemFailure.Kind;
    public static readonly ProblemKind NotAllowed = new(ErrorCodes.ActionNotAllowed, StatusCodes.Status409Conflict, "The action is not allowed for this system");
    public static readonly ProblemKind[] OfReads =
        [ApiProblems.InvalidArgument, ApiProblems.Overloaded, ApiProblems.NotFound, NotFound, Unavailable];

    public static RefusedRequestException Of(SystemGap gap)
    {
        var outcome = gap.IsDenied ? "is denied" : "failed";
        return new(new ProblemResult(Unavailable, $"{gap.Request} {outcome}: {gap.Why}").With("failure", gap.Kind));
    }

    /// <summary>A system allows nothing at a gateway that cannot read its connection string.</summary>
    public static RefusedRequestException OfMissingAllow(SystemView system, string value)
    {
        if (system.Kind == SystemSet.Unknown)
        {
            return new(new ProblemResult(Unavailable, SystemSet.WhyUnknown).With("failure", FailureKinds.Other));
        }

        return new(new ProblemResult(NotAllowed, $"The connection string of '{system.Name}' does not include allow={value}."));
    }

    /// <exception cref="InvalidArgumentException">The request has a header that only Quorate's own writes can honor.</exception>
    public static void RejectClusterHeaders(IHeaderDictionary headers)
    {
        foreach (var header in (ReadOnlySpan<string>)[Headers.Fencing, Headers.SessionId, Headers.Receipt, "If-Match", "If-None-Match"])
        {
            if (headers.ContainsKey(header))
            {
                throw new InvalidArgumentException(header, $"An attached system cannot honor {header}. Send the request without it.");
            }
        }
    }

    /// <summary>Converts a failure of the system to its error response.</summary>
    public static async Task<T> OrRefusedAsync<T>(Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (SystemFailure failure)
        {
            throw Of(failure.Gap);
        }
    }
}
