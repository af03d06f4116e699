namespace Quorate.Core.StateMachine;

/// <summary>The bytes of a result, as kept for retries in snapshots.</summary>
public static class ResultCodec
{
    public static void Write(ByteWriter writer, CommandResult result) => StateFormats.Results.Write(writer, result);

    /// <exception cref="FormatException">The bytes are not a result of this version.</exception>
    public static CommandResult Read(ref ByteReader reader) => StateFormats.Results.Read(ref reader);

    /// <summary>The length of a result.</summary>
    /// <param name="writer">To be used for it; what was in it is lost.</param>
    internal static long Measure(ByteWriter writer, CommandResult result)
    {
        writer.Clear();
        Write(writer, result);
        return writer.MeasuredLength;
    }
}
