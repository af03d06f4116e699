using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Kafka.Worker;

internal enum FrameKind : byte
{
    // From the gateway. The worker echoes a ping.
    Call,
    Cancel,
    CloseSession,
    Ping,

    // From the worker, exactly one for each call.
    Result,
    Error,
}

/// <summary>One message on the pipe.</summary>
/// <param name="Id">Identifies a call.</param>
/// <param name="Session">Identifies an attached system.</param>
/// <param name="Address">The connection string. Every call carries it, so a restarted worker needs no setup.</param>
/// <param name="Type">The name of the call's type.</param>
internal sealed record Frame(FrameKind Kind, long Id = 0, long Session = 0, string Address = "", string Type = "")
{
    private const int MaxBodyBytes = 256 << 20;

    /// <summary>The worker's first output. Its first byte occurs only once.</summary>
    public static ReadOnlySpan<byte> Greeting => "\0quorate kafka worker\n"u8;

    public byte[] Body { get; init; } = [];

    /// <summary>The brokers that the gateway knows, separated by commas. A restarted worker connects to them too.</summary>
    public string Brokers { get; init; } = "";

    /// <summary>The <see cref="DeadlineExtension"/> of a call.</summary>
    public TimeSpan Extension { get; init; }

    /// <summary>Skips whatever the runtime or a startup hook printed before the greeting.</summary>
    public static void ReadGreeting(BinaryReader reader)
    {
        for (var matched = 0; matched < Greeting.Length;)
        {
            var next = reader.ReadByte();
            matched = next == Greeting[matched] ? matched + 1 : next == Greeting[0] ? 1 : 0;
        }
    }

    /// <exception cref="IOException">The pipe is closed or corrupt.</exception>
    public static Frame Read(BinaryReader reader)
    {
        var frame = new Frame((FrameKind)reader.ReadByte(), reader.ReadInt64(), reader.ReadInt64(), reader.ReadString(), reader.ReadString())
        {
            Brokers = reader.ReadString(),
            Extension = TimeSpan.FromTicks(reader.ReadInt64()),
            Body = reader.ReadInt32() is >= 0 and <= MaxBodyBytes and var length ? new byte[length] : throw new IOException("A frame is too large."),
        };
        reader.BaseStream.ReadExactly(frame.Body);
        return frame;
    }

    public void Write(BinaryWriter writer)
    {
        writer.Write((byte)Kind);
        writer.Write(Id);
        writer.Write(Session);
        writer.Write(Address);
        writer.Write(Type);
        writer.Write(Brokers);
        writer.Write(Extension.Ticks);
        writer.Write(Body.Length);
        writer.Write(Body);
        writer.Flush();
    }
}
