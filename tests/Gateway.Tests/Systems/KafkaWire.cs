using System.Buffers.Binary;
using System.Text;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The primitive types of the Kafka protocol, for <see cref="StubKafka"/>: reads a request and writes its response.</summary>
internal sealed class KafkaWire(byte[] request)
{
    private readonly List<byte> _response = [];
    private int _at;

    public short Version => BinaryPrimitives.ReadInt16BigEndian(request.AsSpan(2));

    /// <summary>The flag that ends a request to create or alter topics.</summary>
    public bool ValidateOnly => request[^1] == 1;

    public byte[] Response => [.. _response];

    public byte[] Take(int count) => request[_at..(_at += count)];

    public short Int16() => BinaryPrimitives.ReadInt16BigEndian(Take(2));

    public int Int32() => BinaryPrimitives.ReadInt32BigEndian(Take(4));

    public long Int64() => BinaryPrimitives.ReadInt64BigEndian(Take(8));

    public string Text() => Encoding.UTF8.GetString(Take(Math.Max((int)Int16(), 0)));

    /// <summary>A string of a flexible version, shorter than 127 bytes.</summary>
    public string CompactText() => Encoding.UTF8.GetString(Take(Take(1)[0] - 1));

    /// <returns>Null for a null array.</returns>
    public List<T>? Items<T>(Func<T> read) => Int32() is >= 0 and var count ? [.. Enumerable.Range(0, count).Select(_ => read())] : null;

    /// <summary>Reads an array of the request, and writes an array with one element for each of its elements.</summary>
    public void Each(Action answer)
    {
        var count = Int32();
        Put(count);
        for (var i = 0; i < count; i++)
        {
            answer();
        }
    }

    /// <summary>Like <see cref="Each"/>, for the usual array of topics with their partitions. Echoes the name and the index.</summary>
    public void EachPartition(Action<string, int> answer) => Each(() =>
    {
        var topic = Text();
        Put(topic);
        Each(() =>
        {
            var partition = Int32();
            Put(partition);
            answer(topic, partition);
        });
    });

    public void PutEach<T>(IReadOnlyCollection<T> items, Action<T> write)
    {
        Put(items.Count);
        items.ToList().ForEach(write);
    }

    /// <summary>Writes each value by its type. An error code takes 16 bits, and a byte array is written as it is.</summary>
    public void Put(params object[] values) => Array.ForEach(values, value => _response.AddRange(BytesOf(value)));

    public static byte[] Compact(string text) => [(byte)(text.Length + 1), .. Encoding.ASCII.GetBytes(text)];

    public static byte[] BytesOf(object value) => value switch
    {
        byte one => [one],
        short number => [.. Enumerable.Reverse(BitConverter.GetBytes(number))],
        int number => [.. Enumerable.Reverse(BitConverter.GetBytes(number))],
        long number => [.. Enumerable.Reverse(BitConverter.GetBytes(number))],
        Confluent.Kafka.ErrorCode code => BytesOf((short)code),
        string text => [.. BytesOf((short)text.Length), .. Encoding.ASCII.GetBytes(text)],
        _ => (byte[])value,
    };
}
