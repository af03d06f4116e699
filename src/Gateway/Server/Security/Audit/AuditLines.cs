using System.Buffers;
using System.Buffers.Text;
using System.Text;
using System.Text.Json.Serialization;
using System.Text.Unicode;

namespace Quorate.Server.Security.Audit;

/// <summary>
/// Entries as the lines of JSON that go into a file together. An entry is an object. An ordinary write that is like an earlier one of the group, in caller, operation and result, is an array of what differs:
/// <code>
/// {"id":7,"at":"2026-05-01T12:00:00+00:00","account":"shop", … ,"resource":"kv/a","result":"kv_written","revision":41, … }
/// [1,8,3,"kv/b",42,17]      like the entry 1 line up; id 8, 3 ms after it, revision 42, previous revision 17 (0: none)
/// </code>
/// That leaves fewer bytes to write, hash and keep, and no object is made for it.
/// </summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed partial class AuditLines
{
    public const byte LineBreak = (byte)'\n';

    /// <summary>Five numbers, and what stands between them.</summary>
    private const int ShortLineBytes = 128;

    /// <summary>What paths are made of; JSON escapes none of it.</summary>
    private static readonly SearchValues<byte> Plain = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~%/:"u8);

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly Dictionary<int, Model> _models = [];
    private readonly Utf8JsonWriter _json;

    public AuditLines() => _json = new(_bytes, new JsonWriterOptions { Encoder = ContractJson.Options.Encoder, SkipValidation = true });

    public ReadOnlySpan<byte> Bytes => _bytes.WrittenSpan;

    public int Count { get; private set; }

    /// <summary>Null while there is none.</summary>
    public (long First, long Last)? Ids { get; private set; }

    /// <summary>The entries of a file, newest first.</summary>
    /// <param name="texts">What occurs in the JSON of each entry that is wanted; most of the others are not parsed.</param>
    /// <param name="skip">Receives the number of each parsed line that is neither an entry nor a seal.</param>
    public static IEnumerable<AuditEntry> Read(byte[] file, IReadOnlyList<byte[]> texts, Action<int>? skip = null)
    {
        var (lines, models) = (new List<ReadOnlyMemory<byte>>(), new Dictionary<int, AuditEntry?>());
        var mayHaveAny = texts.All(text => file.AsSpan().IndexOf(text) >= 0);
        for (var start = 0; mayHaveAny && file.AsSpan(start).IndexOf(LineBreak) is var length and >= 0; start += length + 1)
        {
            lines.Add(file.AsMemory(start, length));
        }

        for (var line = lines.Count - 1; line >= 0; line--)
        {
            var model = lines[line].Span is [(byte)'[', .. var rest] && Utf8Parser.TryParse(rest, out int up, out _) && up > 0 && up <= line ? line - up : line;
            if (!HasAll(texts, lines[line].Span, lines[model].Span))
            {
                continue;
            }

            if ((models.TryGetValue(model, out var known) ? known : models[model] = Parse<AuditEntry>(lines[model])) is { Id: > 0 } full
                && (model == line ? full : Expand(lines[line].Span, full)) is { } entry)
            {
                yield return entry;
            }
            else if (Parse<AuditLog.Seal>(lines[line]) is not { Hash: not null })
            {
                skip?.Invoke(line + 1);
            }
        }
    }

    /// <returns>Null when it is no such JSON.</returns>
    public static T? Parse<T>(ReadOnlyMemory<byte> line)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize<T>(line.Span, ContractJson.Options);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <param name="who">Where later entries may be written as like this one: its context without the resource, encoded.</param>
    public void Add(AuditEntry entry, ReadOnlySpan<byte> who = default)
    {
        if (!who.IsEmpty)
        {
            _models[HashOf(who, entry.Result)] = new Model(who.ToArray(), entry.Result, entry.Region, entry.Member, entry.At.ToUnixTimeMilliseconds(), Count);
        }

        JsonSerializer.Serialize(_json, entry, LineJson.Default.AuditEntry);
        _json.Reset();
        _bytes.Write([LineBreak]);
        Added(entry.Id);
    }

    /// <summary>Adds a command that has neither parts nor a reason, if there is an entry that it is like.</summary>
    /// <param name="who">As in <see cref="Add"/>.</param>
    /// <param name="resource">UTF-8.</param>
    public bool TryAddAlike(long id, in Seen seen, ReadOnlySpan<byte> who, ReadOnlySpan<byte> resource, string result)
    {
        if (!_models.TryGetValue(HashOf(who, result), out var model) || !who.SequenceEqual(model.Who)
            || (result, seen.Region, seen.Event?.Member) != (model.Result, model.Region, model.Member)
            || resource.ContainsAnyExcept(Plain) || Math.Abs(seen.At.UnixMs - model.AtMs) > int.MaxValue || !Utf8.TryWrite(
                _bytes.GetSpan(ShortLineBytes + resource.Length),
                CultureInfo.InvariantCulture,
                $"[{Count - model.Line},{id},{seen.At.UnixMs - model.AtMs},\"{resource}\",{seen.Index},{seen.PreviousRevision ?? 0}]\n",
                out var written))
        {
            return false;
        }

        _bytes.Advance(written);
        Added(id);
        return true;
    }

    public void Clear()
    {
        _bytes.ResetWrittenCount();
        _models.Clear();
        (Count, Ids) = (0, null);
    }

    private void Added(long id) => (Count, Ids) = (Count + 1, (Ids?.First ?? id, id));

    private static int HashOf(ReadOnlySpan<byte> who, string result)
    {
        var hash = default(HashCode);
        hash.AddBytes(who);
        hash.Add(result);
        return hash.ToHashCode();
    }

    private static bool HasAll(IReadOnlyList<byte[]> texts, ReadOnlySpan<byte> line, ReadOnlySpan<byte> model)
    {
        for (var i = 0; i < texts.Count; i++)
        {
            if (line.IndexOf(texts[i]) < 0 && model.IndexOf(texts[i]) < 0)
            {
                return false;
            }
        }

        return true;
    }

    /// <returns>Null when somebody has changed the line into something else.</returns>
    private static AuditEntry? Expand(ReadOnlySpan<byte> line, AuditEntry model)
    {
        Span<long> numbers = stackalloc long[6];
        var fields = line[1..^1];
        var (count, resource) = (0, "");
        foreach (var range in fields.Split((byte)','))
        {
            if (count == 3 && fields[range] is [(byte)'"', .. var path, (byte)'"'])
            {
                resource = Encoding.UTF8.GetString(path);
            }
            else if (count == numbers.Length || !long.TryParse(fields[range], CultureInfo.InvariantCulture, out numbers[count]))
            {
                return null;
            }

            count++;
        }

        return numbers is [_, var id, >= int.MinValue and <= int.MaxValue and var ms, _, var revision, var previous] && count == numbers.Length
            ? model with { Id = id, At = model.At.AddMilliseconds(ms), Resource = resource, Revision = revision, PreviousRevision = previous > 0 ? previous : null }
            : null;
    }

    /// <param name="Line">Its place among the lines, from 0.</param>
    private sealed record Model(byte[] Who, string Result, string? Region, string? Member, long AtMs, int Line);

    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
    [JsonSerializable(typeof(AuditEntry))]
    private sealed partial class LineJson : JsonSerializerContext;
}
