using Quorate.Core.Codec;
using Quorate.Node.Hosting;

namespace Quorate.Node.Clients;

/// <summary>The bytes of a <see cref="FormatReport"/>. A hold of 0 means that there is none.</summary>
internal static class FormatReportCodec
{
    public static void Write(ByteWriter writer, FormatReport report)
    {
        writer.Byte((byte)report.Newest);
        writer.Byte((byte)(report.Hold ?? 0));
        writer.List(
            report.OldClients, (to, client) => to.String(client.Name).String(client.Address).Byte((byte)client.Format));
    }

    /// <exception cref="FormatException">The bytes are not a report.</exception>
    public static FormatReport Read(ref ByteReader reader)
    {
        var newest = reader.Byte();
        var hold = reader.Byte();
        return new FormatReport(newest, hold == 0 ? null : hold, reader.List(ReadClient));
    }

    private static ClientFormat ReadClient(ref ByteReader reader) => new(reader.String(), reader.String(), reader.Byte());
}
