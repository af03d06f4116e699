using Quorate.Core.StateMachine.Queues;

namespace Quorate.Server.Primitives.Queues;

/// <summary>The text of a <see cref="MessageBound"/>, which is the member <c>asOf</c>.</summary>
internal static class MessageBounds
{
    public static string TextOf(MessageBound bound) =>
        string.Create(CultureInfo.InvariantCulture, $"{bound.LastId}-{bound.LastSince.Value}");

    /// <exception cref="InvalidArgumentException">No dry run has returned this text.</exception>
    public static MessageBound? Parse(string? text)
    {
        if (text is null)
        {
            return null;
        }

        if (text.Split('-') is not [var id, var since])
        {
            throw Invalid();
        }

        return new MessageBound(Number(id), new HlcTimestamp(Number(since)));
    }

    private static long Number(string digits) =>
        long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : throw Invalid();

    private static InvalidArgumentException Invalid() =>
        new("asOf", "'asOf' must be the value that a dry run of this request has returned.");
}
