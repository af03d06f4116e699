using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>Asks the members of a Byzantine cluster to override a policy or an owner.</summary>
internal static class OverrideHeader
{
    public static readonly ParameterDoc Doc = new(
        Headers.Override,
        ParameterLocation.Header,
        "In Byzantine mode, true turns a write that a policy or an owner denies into a vote. Requires `manage` on members and all data.")
    {
        Type = JsonSchemaType.Boolean,
    };

    /// <exception cref="InvalidArgumentException">The header is neither true nor false.</exception>
    /// <exception cref="RefusedRequestException">The gateway runs in another mode.</exception>
    public static bool Read(HttpContext context) => context.Request.Headers.TryGetValue(Headers.Override, out var value)
        && (bool.TryParse(value, out var isWanted)
            ? isWanted && context.Consortium(Headers.Override) is not null
            : throw new InvalidArgumentException(Headers.Override, $"{Headers.Override} must be true or false, but is '{value}'."));
}
