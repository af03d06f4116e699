using System.Buffers.Binary;
using System.Text.Json;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Encodes the keys and values of one produce request in Confluent's wire format.</summary>
/// <param name="registry">Null if the system has no Schema Registry.</param>
internal sealed class SchemaBatch(RegistrySubjects? registry, string topic)
{
    private const int MaxSchemas = 16;

    private readonly Dictionary<SchemaChoice, Chosen> _chosen = [];
    private int _spent;

    /// <param name="plain">The record as it would be without its schemas.</param>
    /// <param name="at">The record's place in the request, for errors.</param>
    /// <exception cref="InvalidArgumentException">A schema does not exist, or its data does not fit it.</exception>
    public async Task<RawRecord> EncodeAsync(NewRecord record, RawRecord plain, string at)
    {
        var headers = plain.Headers.ToList();
        if (record.KeySchema is { } keySchema)
        {
            var key = new Part($"{at}.key", $"{at}.keySchema", "key", RegistryDecoder.KeyHeader);
            RequireJson(record.KeyEncoding, $"{at}.keyEncoding");
            plain = plain with { Key = Encode(await ChooseAsync(keySchema, key), record.Key, key, headers) };
        }

        if (record.Schema is { } schema)
        {
            var value = new Part($"{at}.value", $"{at}.schema", "value", RegistryDecoder.ValueHeader);
            RequireJson(record.Encoding, $"{at}.encoding");
            plain = plain with { Value = Encode(await ChooseAsync(schema, value), record.Value, value, headers) };
        }

        return plain with { Headers = [.. headers] };
    }

    private static InvalidArgumentException Invalid(string field, string rule) =>
        new(field, $"'{field}' {rule.TrimEnd('.')}.");

    private static void RequireJson(string? encoding, string field)
    {
        if (encoding is not (null or RecordEncodings.Json))
        {
            throw Invalid(field, "must be json or absent, because the data has a schema");
        }
    }

    private static void Validate(SchemaChoice choice, string field)
    {
        bool[] ways = [choice.Subject is not null
            || choice.Version is not null, choice.Id is not null, choice.SchemaGuid is not null];
        if (ways.Count(isUsed => isUsed) > 1)
        {
            throw Invalid(field, "must name the schema in one way: by subject and version, by id, or by schemaGuid");
        }

        if (choice.Version < 1 || choice.Id < 1)
        {
            throw Invalid($"{field}.{(choice.Id < 1 ? "id" : "version")}", "must be at least 1");
        }

        // A path cannot contain these, and the registry would return another resource.
        if (choice.Subject is "" or "." or ".." or { Length: > 1024 })
        {
            throw Invalid($"{field}.subject", "is not the name of a subject");
        }

        if (choice.SchemaGuid is not null && !Guid.TryParseExact(choice.SchemaGuid, "D", out _))
        {
            throw Invalid($"{field}.schemaGuid", "must be a GUID");
        }
    }

    private static byte[] NumberPrefix(int id)
    {
        var prefix = new byte[1 + sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(prefix.AsSpan(1), id);
        return prefix;
    }

    /// <summary>A consumer prefers the header to the first bytes, so a record with that header has no prefix.</summary>
    private static byte[] Frame(byte[] id, byte[] data, Part part, List<KeyValuePair<string, byte[]?>> headers)
    {
        var given = headers.FindAll(header => header.Key == part.Header);
        if (given.Exists(header => !id.AsSpan().SequenceEqual(header.Value)))
        {
            throw Invalid(part.SchemaField, $"differs from the schema in the header {part.Header}. Remove the header");
        }

        var isNumber = id[0] == 0;
        if (given.Count == 0 && isNumber)
        {
            return [.. id, .. data];
        }

        if (given.Count == 0)
        {
            headers.Add(new(part.Header, id));
        }

        return data;
    }

    private async Task<Chosen> ChooseAsync(SchemaChoice choice, Part part)
    {
        Validate(choice, part.SchemaField);
        var subjects = registry
            ?? throw Invalid(
                part.SchemaField, "needs a Schema Registry. Add the option 'registry' to a Kafka's connection string");
        var source = choice with { Subject = choice.Subject ?? $"{topic}-{part.Suffix}", Message = null };
        if (!_chosen.ContainsKey(source))
        {
            if (_chosen.Count == MaxSchemas)
            {
                throw Invalid(part.SchemaField, $"exceeds the limit of {MaxSchemas} different schemas in one request");
            }

            _chosen[source] = await LoadAsync(subjects, source, part.SchemaField);
        }

        RegistrySubjects.RequireMessage(_chosen[source].Schema, choice.Message, $"{part.SchemaField}.message");
        return _chosen[source] with { Message = choice.Message };
    }

    private static async Task<Chosen> LoadAsync(RegistrySubjects subjects, SchemaChoice source, string field)
    {
        SchemaId id;
        byte[] prefix;
        if (source.SchemaGuid is not null)
        {
            var guid = Guid.Parse(source.SchemaGuid);
            id = new(guid.ToString(), Subject: null);
            prefix = [1, .. guid.ToByteArray(bigEndian: true)];
        }
        else
        {
            var number = source.Id ?? (await subjects.FindAsync(source.Subject!, source.Version))?.Id;
            if (number is null)
            {
                var version = source.Version is null ? "" : $"version {source.Version} of ";
                throw Invalid(
                    field, $"names {version}the subject '{source.Subject}', which the Schema Registry does not have");
            }

            id = new($"{number}", source.Subject);
            prefix = NumberPrefix(number.Value);
        }

        var lookup = await subjects.LoadAsync(id);
        return new(lookup.Schema ?? throw Invalid(field, $"cannot be used. {lookup.Error}"), prefix, Message: null);
    }

    /// <returns>Null for a tombstone, or for a record without a key.</returns>
    private byte[]? Encode(Chosen chosen, JsonElement? given, Part part, List<KeyValuePair<string, byte[]?>> headers)
    {
        if (given is not { ValueKind: not JsonValueKind.Null } value)
        {
            const string Rule = "is null, which could also be the union's branch. Send {\"@null\": null} for that, or omit the schema";
            return chosen.Schema.HoldsNull ? throw Invalid(part.Field, Rule) : null;
        }

        var size = System.Runtime.InteropServices.JsonMarshal.GetRawUtf8Value(value).Length;
        var walk = new ValueWalk(RegistryDecoder.BudgetFor(size));
        try
        {
            var (framing, data) = chosen.Schema.Encode(value, chosen.Message, walk);
            _spent += walk.Cost;
            if (_spent > RegistryDecoder.MaxBatchCost)
            {
                throw new InvalidDataException(
                    $"takes the request beyond {RegistryDecoder.MaxBatchCost >> 20} MiB of encoding");
            }

            return Frame([.. chosen.Prefix, .. framing], data, part, headers);
        }
        catch (InvalidDataException error)
        {
            throw Invalid(SchemaCache.Shorten(part.Field + walk.Path), error.Message);
        }
        catch (InvalidOperationException)
        {
            throw Invalid(SchemaCache.Shorten(part.Field + walk.Path), "contains an unpaired surrogate");
        }
    }

    /// <summary>The key or the value of a record, with its names in the request and in the registry.</summary>
    private sealed record Part(string Field, string SchemaField, string Suffix, string Header);

    /// <param name="Prefix">The magic byte and the schema's id.</param>
    private sealed record Chosen(IRecordSchema Schema, byte[] Prefix, string? Message);
}
