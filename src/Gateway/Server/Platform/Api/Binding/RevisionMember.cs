using System.Reflection;
using System.Runtime.InteropServices;
using System.Text;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>
/// The member of a body that is a condition, like <c>If-Match</c>. An object that was read has it, so sending that
/// object back cannot overwrite a later change. Every operation with a <see cref="Precondition"/> has such a member.
/// </summary>
/// <param name="Other">A member that also counts the object's changes, but that the cluster does not compare.</param>
internal sealed record RevisionMember(string Name, string? Other = null)
{
    private static readonly RevisionMember Usual = new("revision");

    /// <returns>Null if the operation takes no precondition.</returns>
    public static RevisionMember? Of(EndpointBuilder endpoint)
    {
        var parameters = endpoint.Metadata.OfType<MethodInfo>().FirstOrDefault()?.GetParameters() ?? [];
        if (!Array.Exists(parameters, parameter => parameter.ParameterType == typeof(Precondition)))
        {
            return null;
        }

        return endpoint.Metadata.OfType<RevisionMember>().LastOrDefault() ?? Usual;
    }

    /// <summary>The revision that <see cref="Read"/> has found in the request's body.</summary>
    public static long? ValueIn(HttpContext context) => context.Features.Get<Found>()?.Revision;

    /// <summary>The value of <see cref="Other"/> beside that revision, if it is a whole number.</summary>
    public static long? OtherIn(HttpContext context) => context.Features.Get<Found>()?.Other;

    /// <exception cref="InvalidArgumentException">The body asks for a condition that cannot be checked.</exception>
    public void Read(HttpContext context, JsonElement body)
    {
        if (Find(body, Name) is { } value)
        {
            if (value.ValueKind != JsonValueKind.Number || !value.TryGetInt64(out var revision) || revision < 0)
            {
                throw new InvalidArgumentException(Name, $"'{Name}' must be a whole number that is not negative.");
            }

            context.Features.Set(new Found(revision, ReadOther(body)));
        }
    }

    /// <summary>Explains an unknown member that the caller has probably taken for the condition.</summary>
    /// <returns>Null for any other member.</returns>
    public string? Explain(string member)
    {
        if (!member.Equals(Other, StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        return $"'{Other}' is not a condition. Send '{Name}' instead, or remove '{Other}' to write unconditionally.";
    }

    private static JsonElement? Find(JsonElement body, string name)
    {
        if (body.ValueKind != JsonValueKind.Object)
        {
            return null;
        }

        foreach (var member in body.EnumerateObject())
        {
            var isNamed = Ascii.EqualsIgnoreCase(JsonMarshal.GetRawUtf8PropertyName(member), name);
            if (isNamed && member.Value.ValueKind != JsonValueKind.Null)
            {
                return member.Value;
            }
        }

        return null;
    }

    private long? ReadOther(JsonElement body)
    {
        if (Other is not null && Find(body, Other) is { ValueKind: JsonValueKind.Number } value
            && value.TryGetInt64(out var number))
        {
            return number;
        }

        return null;
    }

    private sealed record Found(long Revision, long? Other);
}
