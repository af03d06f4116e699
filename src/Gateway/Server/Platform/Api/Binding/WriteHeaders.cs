using System.Diagnostics;
using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Core.StateMachine.Audit;
using Quorate.Node.Diagnostics;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Api.Retries;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>The headers that every write understands.</summary>
internal sealed record WriteHeaders(WriteOptions Options) : IBindable<WriteHeaders>
{
    private static readonly WriteHeaders None = new(WriteOptions.None);
    private static readonly AuditContext Anonymous = new("", "", "", "", "", "", "");

    public static readonly ParameterDoc IdempotencyKeyDoc = new(
        Headers.IdempotencyKey,
        ParameterLocation.Header,
        "For at least 2 minutes, and up to 24 hours, a retry with the same key and request is not applied again. It returns "
            + $"the first response, or `result_unavailable`. 1 to {CommandEnvelope.MaxIdempotencyKey} characters.")
    {
        MaxLength = CommandEnvelope.MaxIdempotencyKey,
    };

    /// <summary>What the headers are, for the description of the API.</summary>
    public static readonly ParameterDoc[] Docs =
    [
        IdempotencyKeyDoc,
        ReasonHeader.Doc,
        FencingHeader.Doc,
        ReceiptHeader.Doc,
        OverrideHeader.Doc,
        new(Headers.SessionId, ParameterLocation.Header,
            $"The session that this write belongs to. With {Headers.Sequence}, the write is applied exactly once."),
        new(Headers.Sequence, ParameterLocation.Header, $"The sequence number of this write within its session, starting at 1. Requires {Headers.SessionId}.")
        {
            Type = JsonSchemaType.Integer,
            Minimum = 1,
        },
    ];

    /// <summary>Whether the key has one of the <see cref="UnownedReplies"/>. Its command was sent without an owner, and must be again.</summary>
    public bool RetriesUnowned { get; init; }

    /// <exception cref="InvalidArgumentException">A header is not valid; the field is its name.</exception>
    public static async ValueTask<WriteHeaders?> BindAsync(HttpContext context, ParameterInfo parameter) => await ReadAsync(context);

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter) => Docs;

    /// <exception cref="InvalidArgumentException">A header is not valid; the field is its name.</exception>
    /// <exception cref="RefusedRequestException">The session is somebody else's.</exception>
    public static ValueTask<WriteHeaders> ReadAsync(HttpContext context)
    {
        var read = Read(context);
        return read.Options is not { Session: null, IdempotencyKey: null } && Owner.Of(context) is { } owner
            ? owner.BindAsync(read.Options, context.RequestServices.GetRequiredService<ClusterClient>(), context.RequestAborted)
            : new(read);
    }

    private static WriteHeaders Read(HttpContext context)
    {
        var headers = context.Request.Headers;
        var session = ReadSession(headers);
        var key = ReadIdempotencyKey(headers);
        var reason = ReasonHeader.Read(headers);
        var fence = FencingHeader.Read(headers);
        var receipt = ReceiptHeader.Read(context);
        _ = OverrideHeader.Read(context);
        var audit = AuditOf(context);
        if (NodeTraces.AreWanted && Activity.Current is { Recorded: true } span)
        {
            audit = (audit ?? Anonymous) with { Trace = $"{span.TraceId}{span.SpanId}" };
        }

        return session is null && key is null && reason is null && fence is null && audit is null && receipt is null
            ? None
            : new WriteHeaders(new WriteOptions(session, key, reason, fence, audit)
            {
                Answered = receipt,
                RequestDigest = RequestDigest.Of(context),
            });
    }

    /// <summary>Who asks; null where nobody signs in.</summary>
    public static AuditContext? AuditOf(HttpContext context) => Admission.Of(context)?.Audit;

    private static SessionSequence? ReadSession(IHeaderDictionary headers)
    {
        var id = headers[Headers.SessionId];
        var sequence = headers[Headers.Sequence];
        if (id.Count == 0 && sequence.Count == 0)
        {
            return null;
        }

        if (id.Count == 0 || sequence.Count == 0)
        {
            var missing = id.Count == 0 ? Headers.SessionId : Headers.Sequence;
            throw new InvalidArgumentException(missing, $"{Headers.SessionId} and {Headers.Sequence} must be sent together, but {missing} is missing.");
        }

        return new SessionSequence(SessionIds.Parse(id.ToString()), ReadSequence(Headers.Sequence, sequence.ToString()));
    }

    /// <exception cref="InvalidArgumentException">Not a number from 1.</exception>
    public static long ReadSequence(string field, string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var sequence) && sequence >= 1
            ? sequence
            : throw new InvalidArgumentException(field, $"'{field}' must be a positive integer, but is '{text}'.");

    /// <exception cref="InvalidArgumentException">The key is empty or too long.</exception>
    public static string? ReadIdempotencyKey(IHeaderDictionary headers)
    {
        var values = headers[Headers.IdempotencyKey];
        if (values.Count == 0)
        {
            return null;
        }

        var key = values.ToString();
        return key.Length is >= 1 and <= CommandEnvelope.MaxIdempotencyKey
            ? key
            : throw new InvalidArgumentException(
                Headers.IdempotencyKey, $"{Headers.IdempotencyKey} must have 1 to {CommandEnvelope.MaxIdempotencyKey} characters, but has {key.Length}.");
    }
}
