using System.Buffers;
using System.Reflection;
using Microsoft.AspNetCore.Http.Metadata;
using Quorate.Core.StateMachine.Kv;

namespace Quorate.Server.Primitives.Kv;

/// <summary>
/// A <see cref="PutKeyRequest"/> read straight from the request's pipe: the value is cut out as the bytes that the client sent and never
/// becomes objects. What is stored here is handed to everybody who reads, so it is checked once and for all.
/// </summary>
/// <param name="Value">UTF-8 JSON.</param>
/// <param name="Session">The session that the key ends with; null: none.</param>
internal sealed record PutKeyBody(ReadOnlyMemory<byte> Value, ExpiryMembers Expiry, long? Session)
    : IBindableFromHttpContext<PutKeyBody>, IEndpointParameterMetadataProvider
{
    private const string ValueField = "value";
    private const string TtlField = "ttlMs";
    public const long MinTtlMs = 1;
    public const long MaxTtlMs = 31_536_000_000;

    /// <exception cref="BadHttpRequestException">The body is not JSON, lacks the value, a member is out of range, or there can be no such session.</exception>
    public static async ValueTask<PutKeyBody?> BindAsync(HttpContext context, ParameterInfo parameter) =>
        await JsonBody.ParseAsync(context, Parse);

    /// <param name="session">As <see cref="Session"/>.</param>
    public static Command ToCommand(string key, (long? TtlMs, long? AtMs) expiry, long? expected, ReadOnlyMemory<byte> value, long? session)
    {
        var put = new KvPut(key, expiry.TtlMs, expected, value) { ExpiresAtMs = expiry.AtMs };
        return session is { } id ? new KvPutInSession(put, id) : put;
    }

    public static void PopulateMetadata(ParameterInfo parameter, EndpointBuilder builder) =>
        builder.Metadata.Add(new AcceptsMetadata(["application/json"], typeof(PutKeyRequest)));

    private static PutKeyBody Parse(in ReadOnlySequence<byte> body)
    {
        var reader = new Utf8JsonReader(body);
        JsonBody.ReadObjectStart(ref reader);

        byte[]? value = null;
        var expiry = new ExpiryMembers("");
        string? sessionId = null;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals("value"u8))
            {
                value = JsonBody.ReadValue(ref reader, body, ValueField);
            }
            else if (reader.ValueTextEquals("ttlMs"u8))
            {
                (expiry.TtlMs, expiry.NamesTtl) = (Durations.Require(TtlField, JsonBody.ReadInteger(ref reader, TtlField), MinTtlMs, MaxTtlMs), true);
            }
            else if (reader.ValueTextEquals("expiresAt"u8))
            {
                expiry.NamesExpiresAt = true;
                expiry.ExpiresAt = JsonBody.ReadText(ref reader, "expiresAt");
            }
            else if (reader.ValueTextEquals("expiresInMs"u8))
            {
                expiry.ExpiresInMs = JsonBody.ReadInteger(ref reader, "expiresInMs");
            }
            else if (reader.ValueTextEquals("modifiedAt"u8))
            {
                expiry.ModifiedAt = JsonBody.ReadText(ref reader, "modifiedAt");
            }
            else if (reader.ValueTextEquals("sessionId"u8))
            {
                sessionId = JsonBody.ReadText(ref reader, "sessionId");
            }
            else
            {
                expiry.WasRead |= reader.ValueTextEquals("revision"u8);
                reader.Skip();
            }
        }

        // Nothing may follow the object: one more read finds the end, or throws.
        reader.Read();
        return new PutKeyBody(
            value ?? throw new InvalidArgumentException(ValueField, "'value' is required; it may be null."),
            expiry,
            sessionId is null ? null : SessionIds.Parse(sessionId));
    }
}
