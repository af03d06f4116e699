using System.Collections;
using System.Collections.Concurrent;
using System.Text.Json.Serialization.Metadata;

namespace Quorate.Client;

/// <summary>
/// Rejects a request before it is sent if a name is empty, or if its path has a dot segment: <c>docs/..</c> resolves to the collection, so deleting that
/// document would drop the collection. <see cref="Routes.Segment"/> encodes the names <c>.</c> and <c>..</c> so that they are not dot segments.
/// </summary>
internal static class Names
{
    private const int BadRequest = 400;

    private static readonly ConcurrentDictionary<Type, JsonPropertyInfo[]> Members = new();

    /// <param name="path">With each name as one escaped segment, and perhaps a query.</param>
    /// <exception cref="QuorateException"><c>invalid_argument</c>, as the gateway would answer.</exception>
    public static void Require(string path, object? body)
    {
        var rest = path.AsSpan(1, (path.IndexOf('?') is var query and >= 0 ? query : path.Length) - 1);
        while (rest.IndexOf('/') is var end and >= 0)
        {
            Require(rest[..end]);
            rest = rest[(end + 1)..];
        }

        Require(rest);
        RequireIn(body);
    }

    /// <summary>Checks what a body, or a part of it, marks as a <see cref="NameAttribute"/>; a member that is left out names nothing.</summary>
    private static void RequireIn(object? part)
    {
        foreach (var member in part is null ? [] : Members.GetOrAdd(part.GetType(), type => [.. ClientJson.Contract.GetTypeInfo(type).Properties.Where(HasNames)]))
        {
            switch (member.Get?.Invoke(part!))
            {
                case string { Length: 0 } name:
                    Require(name);
                    break;
                case IEnumerable parts and not string:
                    foreach (var each in parts)
                    {
                        RequireIn(each);
                    }

                    break;
            }
        }
    }

    /// <summary>Whether a member is a name, or a list of parts that may have some.</summary>
    private static bool HasNames(JsonPropertyInfo member) =>
        member.AttributeProvider?.IsDefined(typeof(NameAttribute), inherit: true) == true || (member.PropertyType.GenericTypeArguments is [var part] && part.Assembly == typeof(Routes).Assembly);

    private static void Require(ReadOnlySpan<char> name)
    {
        if (name is "" or "." or "..")
        {
            throw new QuorateException(QuorateException.ProblemOf(
                BadRequest, "Invalid argument", $"'{name}' is not a valid name, because it has a special meaning in URLs.", ErrorCodes.InvalidArgument));
        }
    }
}
