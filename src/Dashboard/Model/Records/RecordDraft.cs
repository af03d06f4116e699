using System.Buffers.Text;

namespace Quorate.Dashboard.Model;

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
        return new(
            JsonSerializer.SerializeToElement(Value.Sent),
            Key.Sent is null ? null : JsonSerializer.SerializeToElement(Key.Sent),
            Value.Encoding == RecordEncodings.Base64 ? Value.Encoding : null,
            Key.Encoding == RecordEncodings.Base64 ? Key.Encoding : null,
            isPlain.Contains(true) ? isPlain[true].ToDictionary(header => header.Name ?? "", header => header.Sent!) : null,
            isPlain.Contains(false) ? [.. isPlain[false].Select(header => new RawRecordHeader(header.Name ?? "", header.SentAsBase64))] : null,
            Chosen.Partitions is [var partition] ? partition : null);
    }
}

/// <summary>The key, the value or a header of a record that is being edited.</summary>
public sealed class PartDraft
{
    /// <summary>The part is null, which differs from an empty one.</summary>
    internal const string None = "none";

    /// <summary>JSON is sent as the text that was typed. The choice only adds a syntax check.</summary>
    internal string Encoding { get; set; } = None;

    internal string? Content { get; set; }

    /// <summary>The name of a header.</summary>
    internal string? Name { get; set; } = "";

    internal bool IsValid => Encoding switch
    {
        RecordEncodings.Base64 => Base64.IsValid(Sent),
        RecordEncodings.Json => new JsonText(Sent!).Error is null,
        _ => true,
    };

    internal string? Sent => Encoding == None ? null : Content ?? "";

    internal string? SentAsBase64 => Encoding == RecordEncodings.Text ? Convert.ToBase64String(new RecordPart(Sent, false).Bytes()) : Sent;

    /// <param name="isOneLine">A one-line field would drop line breaks, so such a part is edited in base64.</param>
    internal static PartDraft Of(RecordPart part, bool isOneLine, string name = "") => part switch
    {
        { Content: null } => new() { Name = name },
        { IsBinary: false } when isOneLine && part.Content.Any(char.IsControl) =>
            new() { Name = name, Encoding = RecordEncodings.Base64, Content = Convert.ToBase64String(part.Bytes()) },
        _ => new() { Name = name, Encoding = !isOneLine && part.Kind == "json" ? RecordEncodings.Json : part.Encoding, Content = part.Content },
    };
}
