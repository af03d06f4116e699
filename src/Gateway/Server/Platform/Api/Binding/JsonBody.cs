using System.Buffers;
using System.IO.Pipelines;
using System.Text.Unicode;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>What bodies have in common that are read straight from the request's pipe, without turning values into objects.</summary>
internal static class JsonBody
{
    /// <summary>Nesting of a value. Lists and live messages wrap it in a few levels more, and readers commonly stop at 64.</summary>
    private const int MaxDepth = 48;

    /// <summary>A body up to this size is copied into one buffer, which the JSON reader parses faster than the pipe's 4 KiB segments.</summary>
    private const int MaxCopiedBytes = 128 << 10;

    public delegate T Parser<out T>(in ReadOnlySequence<byte> body);

    /// <summary>Whether the request declares a JSON body. The usual header is recognized without parsing it.</summary>
    public static bool IsJson(HttpRequest request) => request.ContentType is Answer.Json or "application/json; charset=utf-8" || request.HasJsonContentType();

    /// <summary>Waits for the whole body and parses it while it is still in the pipe's buffers.</summary>
    /// <param name="parse">May throw <see cref="JsonException"/> for what is not JSON.</param>
    /// <exception cref="BadHttpRequestException">The body is not declared as JSON, or is none.</exception>
    public static async ValueTask<T> ParseAsync<T>(HttpContext context, Parser<T> parse)
    {
        if (!IsJson(context.Request))
        {
            throw new BadHttpRequestException("The body must be JSON.", StatusCodes.Status415UnsupportedMediaType);
        }

        var reader = context.Request.BodyReader;
        var body = await ReadAllAsync(reader, context.RequestAborted);
        var copy = body is { IsSingleSegment: false, Length: <= MaxCopiedBytes } ? ArrayPool<byte>.Shared.Rent((int)body.Length) : null;
        try
        {
            if (copy is null)
            {
                return parse(body);
            }

            body.CopyTo(copy);
            return parse(new ReadOnlySequence<byte>(copy, 0, (int)body.Length));
        }
        catch (Exception error) when (error is JsonException || IsUndecodableText(error))
        {
            throw new MalformedBodyException($"The body is not valid JSON: {error.Message}");
        }
        finally
        {
            reader.AdvanceTo(body.End);
            if (copy is not null)
            {
                ArrayPool<byte>.Shared.Return(copy);
            }
        }
    }

    /// <summary>The JSON reader finds an escaped half of a surrogate pair only when a name is compared or a string is decoded.</summary>
    private static bool IsUndecodableText(Exception error) =>
        error is InvalidOperationException && error.Source?.StartsWith("System.Text.Json", StringComparison.Ordinal) == true;

    /// <summary>Reads the beginning of the object that a body is.</summary>
    public static void ReadObjectStart(ref Utf8JsonReader reader)
    {
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
        {
            throw new MalformedBodyException("The body must be a JSON object.");
        }
    }

    public static async ValueTask<ReadOnlySequence<byte>> ReadAllAsync(PipeReader reader, CancellationToken cancel)
    {
        while (true)
        {
            var read = await reader.ReadAsync(cancel);
            if (read.IsCompleted)
            {
                return read.Buffer;
            }

            reader.AdvanceTo(read.Buffer.Start, read.Buffer.End);
        }
    }

    /// <summary>Cuts out the value that follows a property name, as the bytes that the client sent, checked once and for all.</summary>
    public static byte[] ReadValue(ref Utf8JsonReader reader, in ReadOnlySequence<byte> body, string field)
    {
        reader.Read();
        var start = reader.TokenStartIndex;
        var depth = reader.CurrentDepth;
        CheckToken(ref reader, depth, field);
        while (reader.CurrentDepth > depth || reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray)
        {
            reader.Read();
            CheckToken(ref reader, depth, field);
        }

        var bytes = body.Slice(start, reader.BytesConsumed - start).ToArray();
        return Utf8.IsValid(bytes) ? bytes : throw new InvalidArgumentException(field, $"'{field}' is not valid UTF-8.");
    }

    /// <summary>A copy of a value that was parsed already, checked as <see cref="ReadValue"/> checks.</summary>
    public static byte[] Checked(ReadOnlySpan<byte> json, string field)
    {
        var reader = new Utf8JsonReader(json);
        while (reader.Read())
        {
            CheckToken(ref reader, 0, field);
        }

        return Utf8.IsValid(json) ? json.ToArray() : throw new InvalidArgumentException(field, $"'{field}' is not valid UTF-8.");
    }

    private static void CheckToken(ref Utf8JsonReader reader, int depth, string field)
    {
        if (reader.CurrentDepth - depth >= MaxDepth && reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray)
        {
            throw new InvalidArgumentException(field, $"'{field}' is nested more than {MaxDepth} levels deep.");
        }

        if (reader.ValueIsEscaped)
        {
            try
            {
                reader.GetString();
            }
            catch (InvalidOperationException)
            {
                throw new InvalidArgumentException(field, $"'{field}' contains a string with an unpaired surrogate.");
            }
        }
    }

    /// <summary>Reads the whole number, or null, that follows a property name.</summary>
    public static long? ReadInteger(ref Utf8JsonReader reader, string field)
    {
        reader.Read();
        return reader.TokenType switch
        {
            JsonTokenType.Null => null,
            JsonTokenType.Number when reader.TryGetInt64(out var number) => number,
            _ => throw new InvalidArgumentException(field, $"'{field}' must be a whole number."),
        };
    }

    /// <summary>Reads the text, or null, that follows a property name.</summary>
    public static string? ReadText(ref Utf8JsonReader reader, string field)
    {
        reader.Read();
        return reader.TokenType switch
        {
            JsonTokenType.Null => null,
            JsonTokenType.String => Text(ref reader, field),
            _ => throw new InvalidArgumentException(field, $"'{field}' must be a string."),
        };
    }

    /// <summary>The text or the name that the reader stands on.</summary>
    public static string Text(ref Utf8JsonReader reader, string field)
    {
        try
        {
            return reader.GetString()!;
        }
        catch (InvalidOperationException)
        {
            throw new InvalidArgumentException(field, $"'{field}' contains an unpaired surrogate.");
        }
    }
}
