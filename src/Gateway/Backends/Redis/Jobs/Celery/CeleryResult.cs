using System.Text;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>The stored result of a task, as far as it is JSON.</summary>
/// <param name="IsWhole">False if the value is too large or malformed. Members are then missing.</param>
/// <param name="Lifetime">Null if the key does not expire.</param>
internal sealed partial record CeleryResult(Dictionary<string, JsonElement> Members, bool IsWhole, TimeSpan? Lifetime)
{
    public const string Failure = "FAILURE";

    /// <summary>The bytes at the beginning of a result that contain its status.</summary>
    public const int HeadBytes = 160;

    public JsonElement this[string name] => Members.GetValueOrDefault(name);

    public string? Status => this["status"].AsText();

    public DateTimeOffset? DoneAt => JobData.TimeOf(this["date_done"].AsText());

    /// <summary>Whether <c>result_extended</c> has added the name, the arguments, the queue and the worker.</summary>
    public bool IsExtended => Members.ContainsKey("worker");

    /// <summary>
    /// Whether the task itself has failed. Celery also stores a failure for the tasks that were to follow it.
    /// A chord counts unless the failure of its member does.
    /// </summary>
    public bool HasFailed => Status == Failure && (IsUnregistered || !IsOfSuccessor);

    /// <summary>Whether Celery has stored this error in place of the result of a chord's body.</summary>
    public bool IsOfChord => this["worker"].AsText() is null && this["result"].TextOf("exc_type") == "ChordError";

    /// <summary>The id of the member that has ended the chord; null if the error names none.</summary>
    public string? ChordMember =>
        IsOfChord && Dependency().Match(Error!) is { Success: true } found ? found.Groups[1].Value : null;

    /// <summary>False if that member has expired, was revoked, or has left no trace of its failure.</summary>
    public bool HasFailedMember { get; init; }

    /// <summary>Whether a worker has discarded the task because it does not know its name.</summary>
    public bool IsUnregistered =>
        this["result"].TextOf("exc_type") == "NotRegistered" && this["traceback"].AsText() is null;

    /// <summary>The stored bytes of <c>[args, kwargs]</c>; null if the result lacks them.</summary>
    public byte[]? Call => this["kwargs"].ValueKind is JsonValueKind.Undefined or JsonValueKind.Null
        ? null
        : [.. "["u8, .. PythonJson.BytesOf(this["args"]), .. ","u8, .. PythonJson.BytesOf(this["kwargs"]), .. "]"u8];

    public string? Error
    {
        get
        {
            if (this["result"].TextOf("exc_type") is not { } type)
            {
                return Status == Failure ? this["result"].AsText() : null;
            }

            var message = this["result"].Member("exc_message");
            var parts = message.ValueKind == JsonValueKind.Array ? message.Elements() : [message];
            return parts is [] ? type : $"{type}: {string.Join(", ", parts.Select(part => part.AsText()))}";
        }
    }

    /// <summary>No worker has run the rest of a failed chain, or the body of a failed chord.</summary>
    private bool IsOfSuccessor => IsOfChord ? HasFailedMember : IsExtended && this["worker"].AsText() is null;

    /// <returns>Empty if the head is JSON without a status; null if it is not JSON.</returns>
    public static string? StatusIn(ReadOnlySpan<byte> head)
    {
        if (head is not [(byte)'{', ..])
        {
            return null;
        }

        var text = Encoding.UTF8.GetString(head[..Math.Min(head.Length, HeadBytes)]);
        return StatusMember().Match(text).Groups[1].Value;
    }

    /// <param name="tail">The end of the value. Celery writes the worker and the queue after the arguments.</param>
    public static CeleryResult Parse(byte[] head, byte[] tail, TimeSpan? lifetime)
    {
        var members = new Dictionary<string, JsonElement>();
        var isWhole = TryRead(PythonJson.Quote(head), members);
        var worker = tail.AsSpan().LastIndexOf("\"worker\":"u8);
        if (!isWhole && members.Count > 0 && worker >= 0)
        {
            _ = TryRead([(byte)'{', .. tail[worker..]], members);
        }

        return new(members, isWhole, lifetime);
    }

    /// <summary>Adds the members that precede the first error.</summary>
    private static bool TryRead(byte[] json, Dictionary<string, JsonElement> members)
    {
        try
        {
            var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = 256 });
            reader.Read();
            reader.Read();
            while (reader.TokenType == JsonTokenType.PropertyName)
            {
                var name = reader.GetString()!;
                members[name] = JsonElement.ParseValue(ref reader);
                reader.Read();
            }

            return reader.TokenType == JsonTokenType.EndObject;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    [GeneratedRegex("""[{,]\s*"status"\s*:\s*"([^"]*)["]""")]
    private static partial Regex StatusMember();

    [GeneratedRegex("^ChordError: Dependency (.{1,200}?) raised ")]
    private static partial Regex Dependency();
}
