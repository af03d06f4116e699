using System.Buffers.Text;
using System.Text;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>Where a page ended, as an opaque text: the position of its last item, base64url. Positions are ordered as texts.</summary>
internal static class Cursor
{
    public const string Field = "cursor";

    public static string Of(string position) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(position));

    public static string Of(long position) => Of(position.ToString("D19", CultureInfo.InvariantCulture));

    /// <exception cref="InvalidArgumentException">The text is no cursor.</exception>
    public static string Read(string cursor)
    {
        try
        {
            return Names.FromUtf8(Field, Base64Url.DecodeFromChars(cursor));
        }
        catch (FormatException)
        {
            throw Invalid();
        }
    }

    /// <exception cref="InvalidArgumentException">The text is no cursor of a list that is ordered by number.</exception>
    public static long ReadNumber(string cursor) =>
        long.TryParse(Read(cursor), NumberStyles.None, CultureInfo.InvariantCulture, out var position) ? position : throw Invalid();

    public static InvalidArgumentException Invalid() =>
        new(Field, "'cursor' must be a nextCursor returned by this list.");

    /// <summary>The position in a table whose names are numbers; 0 at its beginning.</summary>
    public static long IdOf(string? after) => after is null ? 0 : long.TryParse(after, NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : throw Invalid();
}
