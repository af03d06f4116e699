using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Serialization;
using Quorate.Contracts;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Recorder;

/// <summary>
/// The observations of one poll, as a recording stores them. The recorder and the replay share this file.
/// </summary>
/// <param name="Failure">Why the whole poll failed; null if it did not.</param>
internal sealed record RecordedPoll(
    DateTimeOffset At,
    SystemGap? Failure,
    List<SystemMember> Members,
    List<SystemLeader> Leaders,
    List<SystemConflict> Conflicts,
    List<QueueObservation> Queues,
    List<ReaderObservation> Readers,
    List<SystemGap> Gaps,
    List<SystemRequest> Succeeded,
    List<RequestFailure> Failures,
    List<string> ServerIds)
{
    public const string Extension = ".polls.br";

    private static readonly JsonSerializerOptions Json = new()
    {
        IgnoreReadOnlyProperties = true,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    };

    /// <summary>No rule reads the statistics of a server, and they would take most of the space.</summary>
    public static RecordedPoll Of(Reading reading, SystemGap? failure) => new(
        reading.At,
        failure,
        [.. reading.Rows.OfType<SystemMember>().Select(member => member with { Statistics = null, Bytes = null })],
        [.. reading.Rows.OfType<SystemLeader>().Where(leader => !leader.Name.StartsWith("__", StringComparison.Ordinal))],
        [.. reading.Rows.OfType<SystemConflict>()],
        reading.Queues,
        reading.Readers,
        [.. reading.Gaps],
        reading.Succeeded,
        reading.Failures,
        reading.ServerIds);

    /// <summary>Writes a JSON array, compressed with Brotli.</summary>
    public static void Write(string path, List<RecordedPoll> polls)
    {
        using var file = new BrotliStream(File.Create(path), new BrotliCompressionOptions { Quality = 9 });
        JsonSerializer.Serialize(file, polls, Json);
    }

    /// <param name="shift">The seconds that are added to every time.</param>
    public static List<RecordedPoll> Read(string path, long shift)
    {
        using var file = new BrotliStream(File.OpenRead(path), CompressionMode.Decompress);
        var options = new JsonSerializerOptions(Json) { Converters = { new ShiftedTime(shift) } };
        var polls = JsonSerializer.Deserialize<List<RecordedPoll>>(file, options)!;
        return polls.ConvertAll(poll => poll with { Queues = poll.Queues.ConvertAll(queue => Shifted(queue, shift)) });
    }

    public Reading ToReading()
    {
        var reading = new Reading(At);
        reading.Rows.AddRange([.. Members, .. Leaders, .. Conflicts]);
        reading.Queues.AddRange(Queues);
        reading.Readers.AddRange(Readers);
        reading.Gaps.UnionWith(Gaps);
        reading.Succeeded.AddRange(Succeeded);
        reading.Failures.AddRange(Failures);
        reading.ServerIds.AddRange(ServerIds);
        return reading;
    }

    /// <summary>Failure times are numbers.</summary>
    private static QueueObservation Shifted(QueueObservation queue, long shift)
    {
        if (queue.FailureTimes is not { } times)
        {
            return queue;
        }

        var seconds = times.Seconds.Select(second => second with { At = second.At + shift });
        return queue with { FailureTimes = times with { Seconds = [.. seconds], MissingUntil = times.MissingUntil + shift } };
    }

    private sealed class ShiftedTime(long shift) : JsonConverter<DateTimeOffset>
    {
        public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetDateTimeOffset().AddSeconds(shift);

        public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.AddSeconds(-shift));
    }
}
