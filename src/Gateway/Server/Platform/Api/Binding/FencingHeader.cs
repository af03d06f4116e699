using Microsoft.Extensions.Primitives;
using Microsoft.OpenApi;
using Quorate.Core.StateMachine.Locks;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>
/// The lock or election, and the token, that a write depends on: <c>&lt;lock&gt;:&lt;token&gt;</c>, the name percent-encoded.
/// </summary>
internal static class FencingHeader
{
    public static readonly ParameterDoc Doc = new(
        Headers.Fencing,
        ParameterLocation.Header,
        "A percent-encoded lock or election name and a fencing token, such as `orders%2F7:1234`. "
        + "The write fails with `stale_token` unless the lock is held, or the election is led, with this token.");

    /// <exception cref="InvalidArgumentException">The header is not a lock and a token.</exception>
    public static Fence? Read(IHeaderDictionary headers)
    {
        var values = headers[Headers.Fencing];
        if (values.Count == 0)
        {
            return null;
        }

        return Parse(values);
    }

    /// <exception cref="InvalidArgumentException">The value is not a lock and a token.</exception>
    public static Fence Parse(StringValues values)
    {
        var text = values.ToString();
        var colon = text.LastIndexOf(':');
        if (values.Count > 1 || colon < 0
            || !long.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var token) || token <= 0)
        {
            throw new InvalidArgumentException(
                Headers.Fencing, $"{Headers.Fencing} must be one lock name and its fencing token, such as orders%2F7:1234, but is '{text}'.");
        }

        var name = SegmentName.Decode(text[..colon], Headers.Fencing);
        return new Fence(Names.RequireReference(Headers.Fencing, name), token);
    }
}
