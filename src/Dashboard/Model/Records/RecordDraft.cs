namespace Quorate.Dashboard.Model.Records;

/// <summary>A record that is being edited. Parts that the user does not change keep their exact bytes.</summary>
internal sealed class RecordDraft
{
    /// <param name="original">The record to resend; null for a new one.</param>
    public RecordDraft(RecordItem? original, bool hasPartitions)
    {
        Key = original is null ? new() : PartDraft.Of(original.Key, isOneLine: true);
        Value = original is null ? new() { Encoding = RecordEncodings.Text } : PartDraft.Of(original.Value, isOneLine: false);
        Headers = [.. (original?.Headers ?? []).Select(header => PartDraft.Of(header.Value, isOneLine: true, header.Name))];
        Partition = hasPartitions ? original?.Record.Partition.ToString(System.Globalization.CultureInfo.InvariantCulture) : null;
    }

    public PartDraft Key { get; }

    public PartDraft Value { get; }

    public List<PartDraft> Headers { get; }

    /// <summary>Empty if the key chooses the partition.</summary>
    public string? Partition { get; set; }

    public bool HasInvalidPartition => Chosen.HasInvalidPartition;

    public bool IsValid => !HasInvalidPartition && Headers.Append(Key).Append(Value).All(part => part.IsValid);

    private RecordQuery Chosen => new(Partition: string.IsNullOrWhiteSpace(Partition) ? null : Partition.Trim());

    public NewRecord ToRecord()
    {
        var isPlain = Headers.ToLookup(header => header.Encoding == RecordEncodings.Text && Headers.Count(other => other.Name == header.Name) == 1);
        var key = Key.ToRequest();
        var value = Value.ToRequest();
        return new(
            value.Json,
            Key.Sent is null ? null : key.Json,
            value.Encoding,
            key.Encoding,
            isPlain.Contains(true) ? isPlain[true].ToDictionary(header => header.Name ?? "", header => header.Sent!) : null,
            isPlain.Contains(false) ? [.. isPlain[false].Select(header => new RawRecordHeader(header.Name ?? "", header.SentAsBase64))] : null,
            Chosen.Partitions is [var partition] ? partition : null)
        {
            Schema = value.Schema,
            KeySchema = key.Schema,
        };
    }
}
