namespace Quorate.Gateway.Systems;

/// <summary>A reader that a gateway has seen stand still for too long. It stays stuck until it moves.</summary>
/// <param name="Cursor">Where it stands in that partition.</param>
/// <param name="Since">When it was first seen there, in Unix milliseconds.</param>
internal sealed record ReaderStall(int Partition, string Cursor, long Since)
{
    /// <summary>For each system, at about 110 bytes each. The newest are kept.</summary>
    public const int MaxShared = 2000;

    public static string CursorOf(SystemPosition position) =>
        position.Cursor ?? position.Position.ToString(CultureInfo.InvariantCulture);

    public bool Holds(SystemPosition position) => position.Partition == Partition && CursorOf(position) == Cursor;
}
