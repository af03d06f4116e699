using Microsoft.Net.Http.Headers;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Platform.Api.Problems;

/// <summary>The problems that any request may come to, and the table from exceptions and bare statuses to them.</summary>
internal static class ApiProblems
{
    /// <summary>The member that says when a retry makes sense; see <see cref="ProblemResult.RetryAfterMs"/>.</summary>
    public static readonly (string Name, Type Type) RetryAfter = ("retryAfterMs", typeof(int));

    public static readonly ProblemKind InvalidArgument = new(ErrorCodes.InvalidArgument, Status400BadRequest, "Invalid argument");
    public static readonly ProblemKind MalformedBody = new(ErrorCodes.MalformedBody, Status400BadRequest, "The request body is malformed");
    public static readonly ProblemKind ForeignHost = new(ErrorCodes.ForeignHost, Status400BadRequest, "The Host header is not allowed");
    public static readonly ProblemKind ForeignOrigin = new(ErrorCodes.ForeignOrigin, Status403Forbidden, "The request's origin is not allowed");
    public static readonly ProblemKind ReadOnly = new(ErrorCodes.ReadOnly, Status403Forbidden, "The resource is read-only");
    public static readonly ProblemKind NotFound = new(ErrorCodes.NotFound, Status404NotFound, "The resource does not exist");
    public static readonly ProblemKind SessionNotFound = new(ErrorCodes.SessionNotFound, Status404NotFound, "The session does not exist");
    public static readonly ProblemKind RegionNotFound = new(ErrorCodes.RegionNotFound, Status404NotFound, "The region does not exist");
    public static readonly ProblemKind MethodNotAllowed = new(ErrorCodes.MethodNotAllowed, Status405MethodNotAllowed, "The path does not support this method");
    public static readonly ProblemKind BodyTimeout = new(ErrorCodes.BodyTimeout, Status408RequestTimeout, "The request body timed out");
    public static readonly ProblemKind StaleToken = new(ErrorCodes.StaleToken, Status409Conflict, "The lock is no longer held with this token", ("newestToken", typeof(long?)));
    public static readonly ProblemKind SequenceTooOld = new(ErrorCodes.SequenceTooOld, Status409Conflict, "The sequence number is too old", ("oldestKept", typeof(long)));
    public static readonly ProblemKind InsufficientFunds = new(
        ErrorCodes.InsufficientFunds, Status409Conflict, "The ledger account has insufficient funds",
        ("account", typeof(string)), ("available", typeof(long)), ("transferId", typeof(string)));
    public static readonly ProblemKind LimitReached = new(ErrorCodes.LimitReached, Status409Conflict, "A limit has been reached");
    public static readonly ProblemKind RevisionMismatch = new(ErrorCodes.RevisionMismatch, Status412PreconditionFailed,
        "The object does not have the expected revision", ("current", typeof(CurrentRevision)));
    public static readonly ProblemKind PayloadTooLarge = new(ErrorCodes.PayloadTooLarge, Status413PayloadTooLarge, "The body is too large");
    public static readonly ProblemKind UriTooLong = new(
        ErrorCodes.UriTooLong, Status414UriTooLong, "The URL is too long");
    public static readonly ProblemKind HeadersTooLarge = new(
        ErrorCodes.HeadersTooLarge, Status431RequestHeaderFieldsTooLarge, "The headers are too large");
    public static readonly ProblemKind PositionExpired = new(
        ErrorCodes.PositionExpired, StatusCodes.Status410Gone, "The changes since the position are not available");
    public static readonly ProblemKind UnsupportedMediaType = new(
        ErrorCodes.UnsupportedMediaType, Status415UnsupportedMediaType, "The media type or encoding is not supported");
    public static readonly ProblemKind IdempotencyKeyReused = new(ErrorCodes.IdempotencyKeyReused, Status422UnprocessableEntity, "The idempotency key or sequence number was used for another request");
    public static readonly ProblemKind ResultUnavailable = new(
        ErrorCodes.ResultUnavailable, Status409Conflict, "The result of the first request is not available");
    public static readonly ProblemKind Overloaded = new(ErrorCodes.Overloaded, Status429TooManyRequests, "Too many requests", RetryAfter);
    public static readonly ProblemKind OutboxFull = new(ErrorCodes.OutboxFull, Status429TooManyRequests, "The outbox to other regions is full", RetryAfter);
    public static readonly ProblemKind Internal = new(ErrorCodes.Internal, Status500InternalServerError, "An unexpected error occurred");
    public static readonly ProblemKind NoQuorum = new(
        ErrorCodes.NoQuorum, Status503ServiceUnavailable, "No quorum is available", RetryAfter, (StateLoading.ProblemMember, typeof(bool)));
    public static readonly ProblemKind RegionUnavailable = new(ErrorCodes.RegionUnavailable, Status503ServiceUnavailable, "The region is not responding");
    public static readonly ProblemKind ClusterUpgrading = new(ErrorCodes.ClusterUpgrading, Status503ServiceUnavailable, "The cluster is being upgraded", RetryAfter);
    public static readonly ProblemKind DiskFull = new(ErrorCodes.DiskFull, Status507InsufficientStorage, "The disk is full");
    public static readonly ProblemKind QuotaExceeded = new(
        ErrorCodes.QuotaExceeded, Status507InsufficientStorage, "The state quota is exceeded", ("quotaBytes", typeof(long)));

    /// <summary>The field to blame when it is the body as a whole.</summary>
    private const string Body = "body";

    /// <summary>An election is usually over by then.</summary>
    public const int NoQuorumRetryMs = 500;

    private const int OverloadedRetryMs = 250;

    /// <summary>A node restarts in about this time.</summary>
    private const int UpgradingRetryMs = 5000;

    /// <summary>So much waits or is under way that no more is taken.</summary>
    public static ProblemResult Overload(string detail) => new(Overloaded, detail) { RetryAfterMs = OverloadedRetryMs };

    public static ProblemResult ResultNotRetained() => new(
        ResultUnavailable,
        $"A request with this {Headers.IdempotencyKey} or {Headers.Sequence} was already processed, but its result "
            + "cannot be shown again. It was not applied again. Read the object to learn its state.")
    {
        Field = Headers.IdempotencyKey,
    };

    public static ProblemResult Upgrading(CommandResult.FormatTooNew refusal) => new(
        ClusterUpgrading,
        $"This request requires log format {refusal.Since}, but the cluster uses {refusal.Version}. Nothing was changed. "
            + $"The problem '{ProblemKinds.FormatOld}' in GET {Routes.Problems} names what blocks the upgrade.")
    {
        RetryAfterMs = UpgradingRetryMs,
    };

    /// <summary>An exception on its way out; null when it is unexpected, which is answered as <see cref="Unexpected"/> and logged.</summary>
    public static ProblemResult? Of(Exception error) => error switch
    {
        NoQuorumException { Upgrade: { } upgrade } => Upgrading(upgrade),
        NoQuorumException lost => new(NoQuorum, lost.Detail ?? lost.Message) { RetryAfterMs = NoQuorumRetryMs },
        OverloadedException => Overload(error.Message),
        DiskFullException => new(DiskFull, error.Message),
        CommandTooLargeException => new(PayloadTooLarge, error.Message) { Field = Body },
        InvalidArgumentException argument => new(InvalidArgument, argument.Message) { Field = argument.Field },
        RefusedRequestException refused => refused.Problem,
        MalformedBodyException => Malformed(error.Message),
        UnknownRegionException => new(RegionNotFound, error.Message) { Field = "region" },
        UnknownSessionException => new(SessionNotFound, error.Message),
        BadHttpRequestException { InnerException: JsonException json } => Of(json),
        BadHttpRequestException { StatusCode: not Status400BadRequest } request when Of(request.StatusCode) is { } problem => problem,
        BadHttpRequestException => Malformed("The request requires a JSON body."),
        _ => null,
    };

    /// <summary>A status that the framework answered without a body; null when it needs none.</summary>
    public static ProblemResult? Of(int status) => status switch
    {
        Status400BadRequest => Malformed("The body is truncated, or does not match its Content-Type and Content-Encoding."),
        Status404NotFound => new(NotFound, "No API resource has this path; /openapi/v1.json lists all paths. Encode a slash within a name as %2F."),
        Status405MethodNotAllowed => new(MethodNotAllowed, "The Allow header lists the methods that this path supports."),
        Status408RequestTimeout => new(BodyTimeout, "The body arrived too slowly, and nothing was changed. Send the request again.") { Field = Body },
        Status413PayloadTooLarge => new(PayloadTooLarge, "The body is larger than this gateway accepts (Gateway:MaxPayloadBytes).") { Field = Body },
        Status415UnsupportedMediaType =>
            new(UnsupportedMediaType, "Send the body in UTF-8, as Content-Type: application/json.")
            {
                Field = HeaderNames.ContentType,
            },
        _ => null,
    };

    public static ProblemResult Unexpected() => new(Internal, "Search the gateway's log for the traceId.");

    private static ProblemResult Of(JsonException error)
    {
        // A converter wraps the error in a member of its object. That error's path begins at the object.
        if (error.InnerException is JsonException { Path: ['$', .. var member] })
        {
            return Of(new JsonException(null, error.Path + member, lineNumber: null, bytePositionInLine: null));
        }

        // The reader's own errors come wrapped; an error of the serializer itself means a value of the wrong type.
        if (error.InnerException is JsonException syntax)
        {
            return Malformed($"The body is not valid JSON: {syntax.Message}");
        }

        return error.Path is ['$', '.', .. var field]
            ? new(InvalidArgument, $"The value of '{field}' is of the wrong type or out of range.") { Field = field }
            : Malformed("The body must be a JSON object.");
    }

    private static ProblemResult Malformed(string detail) => new(MalformedBody, detail) { Field = Body };
}
