using System.Text;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis.Keys;

/// <summary>A command without its key, which follows its name.</summary>
internal sealed record KeyCommand(string Name, params object[] Arguments)
{
    /// <summary>The commands with placeholders for binary arguments, for a check of permissions.</summary>
    public static string[][] Samples(string key, KeyCommand[] commands) =>
        [.. commands.Select(command => (string[])[command.Name, key, .. command.Arguments.Select(word => word as string ?? "1")])];

    /// <summary>The commands as <see cref="RedisKeyScripts.Change"/> expects them.</summary>
    public static IEnumerable<object> Words(byte[] key, KeyCommand[] commands) =>
        commands.SelectMany(command => (object[])[command.Arguments.Length + 2, command.Name, key, .. command.Arguments]);
}

/// <summary>Translates the body of <c>edit-key</c> to the commands for a type. None of them changes the key's expiry.</summary>
internal static class RedisKeyEdits
{
    /// <summary>Redis removes a list element by value, and searches for it from one end.</summary>
    private const int MaxRemovalDistance = 10_000;

    /// <summary>Whether the edit appends to a list or a stream, and so overwrites nothing.</summary>
    public static bool Appends(string type, SystemActionRequest request) =>
        request.Remove != true && (type == SystemKeyTypes.Stream || (type == SystemKeyTypes.List && request.Element is null));

    /// <param name="length">The length of a list from which an element is removed.</param>
    /// <returns>The element that the edit compares (null if there is none), the commands, and the value afterwards (null if it is removed).</returns>
    /// <exception cref="InvalidArgumentException">A member is missing, or does not apply to the type.</exception>
    public static (byte[]? Element, KeyCommand[] Commands, byte[]? After) Of(string type, SystemActionRequest request, long length = 0)
    {
        if (!SystemKeyTypes.All.Contains(type))
        {
            throw Plan.Refuse($"A key of the type {type} cannot be edited.");
        }

        var removes = request.Remove == true;
        var value = request.Value is null ? null
            : request.Encoding == RecordEncodings.Base64 ? Convert.FromBase64String(request.Value)
            : Encoding.UTF8.GetBytes(request.Value);
        ActionRequests.Require(!removes || type != SystemKeyTypes.Text, "remove", $"does not apply to a {type}");
        ActionRequests.Require(
            removes || type != SystemKeyTypes.Stream || request.Element?.Contains('-') != true || !RedisStreamBrowser.IsEntryId(request.Element),
            "remove", "is required, because the entries of a stream cannot be changed");
        Expect("score", request.Score, !removes && type == SystemKeyTypes.SortedSet);
        Expect("value", value, !removes && type != SystemKeyTypes.SortedSet);
        if (type == SystemKeyTypes.Text)
        {
            Expect("element", request.Element, isNeeded: false);
            return (null, [new("SET", value!, "KEEPTTL")], value);
        }

        if (type == SystemKeyTypes.Set && !removes && request.Element is null)
        {
            return (value, [new("SADD", value!)], value);
        }

        if (Appends(type, request))
        {
            var field = KeyFormat.RequireName("element", request.Element ?? "value");
            return (null, [type == SystemKeyTypes.List ? new("RPUSH", value!) : new("XADD", "*", field, value!)], value);
        }

        var element = KeyFormat.RequireName("element", request.Element, Inspection.ShownBytes);
        ActionRequests.Require(type != SystemKeyTypes.List || IsIndex(request.Element!), "element", "must be an index, counted from 0");
        ActionRequests.Require(type != SystemKeyTypes.Stream || RedisStreamBrowser.IsEntryId(request.Element), "element", "must be an entry id such as 17-0");
        ActionRequests.Require(request.Score is null || IsScore(request.Score), "score", "must be a number, 'inf' or '-inf'");
        KeyCommand[] commands = type switch
        {
            SystemKeyTypes.Hash => [removes ? new("HDEL", element) : new("HSET", element, value!)],
            SystemKeyTypes.List when removes => RemovalAt(long.Parse(element, CultureInfo.InvariantCulture), length),
            SystemKeyTypes.List => [new("LSET", element, value!)],
            SystemKeyTypes.SortedSet => [removes ? new("ZREM", element) : new("ZADD", request.Score!, element)],
            SystemKeyTypes.Stream => [new("XDEL", element)],
            _ when removes => [new("SREM", element)],
            _ when element.AsSpan().SequenceEqual(value) => [new("SADD", element)],

            // Removing the only member first would delete the key, and with it the expiry.
            _ => [new("SADD", value!), new("SREM", element)],
        };
        return (element, commands, request.Score is null ? value : Encoding.UTF8.GetBytes(request.Score));

        void Expect(string field, object? given, bool isNeeded) => ActionRequests.Require(
            given is not null == isNeeded, field,
            isNeeded ? $"is required to edit a {type}" : removes ? "does not apply with 'remove'" : $"does not apply to a {type}");
    }

    /// <summary>Replaces the element with a unique value first, so that no equal element is removed in its place.</summary>
    private static KeyCommand[] RemovalAt(long index, long length)
    {
        if (Math.Min(index, length - index) > MaxRemovalDistance)
        {
            throw Plan.Refuse($"Only the first and last {MaxRemovalDistance} elements of a list can be removed without slowing Redis.");
        }

        var marker = $"quorate-removed-{Guid.NewGuid():N}";
        return [new("LSET", index, marker), new("LREM", index < length - index ? 1 : -1, marker)];
    }

    private static bool IsIndex(string text) => uint.TryParse(text, CultureInfo.InvariantCulture, out var index) && text == $"{index}";

    /// <summary>Redis rejects a number that is rounded to infinity or to 0.</summary>
    private static bool IsScore(string text) => text is "inf" or "+inf" or "-inf"
        || (double.TryParse(text, NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent, CultureInfo.InvariantCulture,
            out var score) && double.IsFinite(score) && (score != 0 || !text.Split('e', 'E')[0].AsSpan().ContainsAnyInRange('1', '9')));
}
