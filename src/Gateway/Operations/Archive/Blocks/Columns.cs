namespace Quorate.Gateway.Operations.Archive.Blocks;

/// <summary>
/// Encodes columns of numbers without loss, as differences from predicted values. This is a stored format.
/// <para>
/// The two lowest bits of a token give its kind. A run counts correct predictions. The other kinds are differences in
/// whole units, or in ticks of 1e-7. Each difference in ticks has a remainder, which restores the exact bits.
/// Remainders follow all tokens, so that series which move in step have equal tokens, and compress to one copy.
/// </para>
/// </summary>
internal static class Columns
{
    private const int Run = 0;
    private const int Units = 1;
    private const int Ticks = 2;
    private const double TicksPerUnit = 1e7;

    /// <summary>A difference of two such numbers fits into a token.</summary>
    private const double MaxRounded = 1e17;

    /// <summary>No batch has more samples. A corrupt count must not exhaust the memory.</summary>
    private const long MaxRows = 1 << 22;

    /// <summary>It may use only earlier columns, and earlier rows of this column.</summary>
    public delegate double Prediction(double[][] columns, int column, int row);

    public static byte[] Encode(double[][] columns, Prediction predict)
    {
        List<byte> tokens = [];
        List<byte> remainders = [];
        for (var column = 0; column < columns.Length; column++)
        {
            var run = 0L;
            for (var row = 0; row < columns[column].Length; row++)
            {
                var value = columns[column][row];
                var expected = predict(columns, column, row);
                if (Bits(value) == Bits(expected) && !double.IsNaN(value))
                {
                    run++;
                    continue;
                }

                WriteRun(tokens, run);
                run = 0;
                if (Bits(Round(value)) == Bits(value))
                {
                    Write(tokens, ((Round(value) - Round(expected)) << 2) | Units);
                    continue;
                }

                var ticks = Round(value * TicksPerUnit);
                Write(tokens, ((ticks - Round(expected * TicksPerUnit)) << 2) | Ticks);
                Write(remainders, Bits(value) - Bits(ticks / TicksPerUnit));
            }

            WriteRun(tokens, run);
        }

        List<byte> header = [];
        Write(header, columns[0].Length);
        Write(header, tokens.Count);
        return [.. header, .. tokens, .. remainders];
    }

    /// <param name="count">The number of leading columns to decode.</param>
    public static double[][] Decode(ReadOnlySpan<byte> bytes, int count, Prediction predict)
    {
        var rows = Read(ref bytes);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(rows, MaxRows);
        var tokenBytes = (int)Read(ref bytes);
        var remainders = bytes[tokenBytes..];
        var columns = new double[count][];
        for (var column = 0; column < count; column++)
        {
            columns[column] = new double[rows];
            for (var row = 0; row < rows;)
            {
                var token = Read(ref bytes);
                var number = token >> 2;
                var end = row + ((token & 3) == Run ? number : 1);
                for (; row < end; row++)
                {
                    var expected = predict(columns, column, row);
                    columns[column][row] = (token & 3) switch
                    {
                        Run => expected,
                        Units => Round(expected) + number,
                        _ => Restore(Round(expected * TicksPerUnit) + number, Read(ref remainders)),
                    };
                }
            }
        }

        return columns;
    }

    private static long Bits(double value) => BitConverter.DoubleToInt64Bits(value);

    private static long Round(double value) => Math.Abs(value) < MaxRounded ? (long)Math.Round(value) : 0;

    private static double Restore(long ticks, long remainder) =>
        BitConverter.Int64BitsToDouble(Bits(ticks / TicksPerUnit) + remainder);

    private static void WriteRun(List<byte> tokens, long length)
    {
        if (length > 0)
        {
            Write(tokens, (length << 2) | Run);
        }
    }

    /// <summary>Writes a zigzag varint.</summary>
    private static void Write(List<byte> bytes, long number)
    {
        var rest = (ulong)((number << 1) ^ (number >> 63));
        for (; rest >= 0x80; rest >>= 7)
        {
            bytes.Add((byte)(rest | 0x80));
        }

        bytes.Add((byte)rest);
    }

    private static long Read(ref ReadOnlySpan<byte> bytes)
    {
        var zigzag = 0UL;
        for (var i = 0; ; i++)
        {
            zigzag |= (bytes[i] & 0x7FUL) << (7 * i);
            if (bytes[i] < 0x80)
            {
                bytes = bytes[(i + 1)..];
                return (long)(zigzag >> 1) ^ -(long)(zigzag & 1);
            }
        }
    }
}
