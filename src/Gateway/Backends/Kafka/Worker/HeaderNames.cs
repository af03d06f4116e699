using System.Runtime.InteropServices;
using Confluent.Kafka;
using Quorate.Engines.Connections;

namespace Quorate.Gateway.Backends.Kafka.Worker;

/// <summary>Reads records with their whole header names. Confluent.Kafka cuts a name at its first zero byte.</summary>
/// <remarks>
/// librdkafka has no function for the length of a name. It stores the length, the value's pointer and the name in this order.
/// This class intercepts the binding that enumerates headers, and reads the length only if it finds that pointer in its place.
/// </remarks>
internal static class HeaderNames
{
    private static readonly Lazy<HeaderAt> Original = new(Intercept);

    /// <summary>The names with a zero byte in the record that this thread is reading, by index.</summary>
    [ThreadStatic]
    private static Dictionary<int, string>? _whole;

    private delegate ErrorCode HeaderAt(nint headers, nint index, out nint name, out nint value, out nint size);

    /// <inheritdoc cref="KafkaConnection.Read"/>
    public static ConsumeResult<byte[]?, byte[]?>? Read(IConsumer<byte[]?, byte[]?> reader, int waitMs)
    {
        _ = Original.Value;
        var whole = _whole ??= [];
        whole.Clear();
        var read = KafkaConnection.Read(reader, waitMs);
        if (read is not null && whole.Count > 0)
        {
            var restored = new Confluent.Kafka.Headers();
            foreach (var (index, header) in read.Message.Headers.Index())
            {
                restored.Add(whole.GetValueOrDefault(index, header.Key), header.GetValueBytes());
            }

            read.Message.Headers = restored;
        }

        return read;
    }

    private static HeaderAt Intercept()
    {
        var binding = NativeKafka.Bindings.GetField("_header_get_all", NativeKafka.Internal)!;
        var original = ((Delegate)binding.GetValue(null)!).Method.CreateDelegate<HeaderAt>();
        binding.SetValue(null, ((HeaderAt)Observe).Method.CreateDelegate(binding.FieldType));
        return original;
    }

    private static ErrorCode Observe(nint headers, nint index, out nint name, out nint value, out nint size)
    {
        var error = Original.Value(headers, index, out name, out value, out size);
        if (error == ErrorCode.NoError && _whole is not null && Marshal.ReadIntPtr(name, -nint.Size) == value)
        {
            var text = Marshal.PtrToStringUTF8(name, (int)Marshal.ReadIntPtr(name, -2 * nint.Size));
            if (text.Contains('\0'))
            {
                _whole[(int)index] = text;
            }
        }

        return error;
    }
}
