using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>
/// Checks the records of one request against the subjects of their target topic, or else against its newest records.
/// It reads the final bytes as a consumer would, so it does not matter whether the gateway, the caller or an earlier
/// producer has encoded them.
/// </summary>
/// <param name="lookups">Null if the system has no Schema Registry. There are then no findings.</param>
internal sealed class RecordCheck(TopicLookups? lookups, string topic, bool isStrict)
{
    private const int MaxSchemas = 32;

    private readonly Dictionary<(bool IsKey, SchemaId Id), (SchemaLookup? Lookup, bool IsForeign)> _schemas = [];
    private TopicSubjects? _subjects;
    private TopicMessages? _messages;
    private TimeSpan _timeLeft = lookups?.Deadlines.Of(JsonRecordSchema.MaxCheckTime) ?? default;
    private bool _hasChecked;
    private bool _needsFreshSample;

    public RecordFindings Findings { get; } = new();

    /// <param name="prefix">Precedes <c>key</c> and <c>value</c> in the names of the request's fields.</param>
    /// <param name="given">Names the schemas with which the gateway has encoded the record.</param>
    public Task AddSentAsync(RawRecord record, string prefix, NewRecord? given = null) =>
        AddAsync(record, given, (part, fault) => Findings.AddSent(prefix + part, fault));

    public Task AddStoredAsync(RawRecord record) => AddAsync(
        record, null, (part, fault) => Findings.AddStored($"The {part} at {record.Partition}:{record.Offset}", fault));

    /// <summary>Lists the findings in the plan of an action, or rejects a strict action.</summary>
    public Plan AddTo(Plan plan)
    {
        if (isStrict)
        {
            Findings.RequireNone();
        }

        return plan with { Consequences = [.. Findings.Sentences(), .. plan.Consequences] };
    }

    private async Task AddAsync(RawRecord record, NewRecord? given, Action<string, RecordFault> report)
    {
        if (lookups is null || Findings.Failure is not null)
        {
            return;
        }

        Part[] parts =
        [
            new("key", record.Key, RegistryDecoder.HeaderOf(record, RegistryDecoder.KeyHeader), given?.KeySchema),
            new("value", record.Value, RegistryDecoder.HeaderOf(record, RegistryDecoder.ValueHeader), given?.Schema),
        ];
        try
        {
            foreach (var part in parts.Where(part => part.Data is not null))
            {
                foreach (var fault in await FindFaultsAsync(part))
                {
                    report(part.Name, fault);
                }
            }

            _hasChecked = true;
        }
        catch (RefusedRequestException failure)
        {
            var what = _hasChecked || Findings.HasFaults ? "Not everything" : "Nothing";
            Findings.Failure = $"{what} was checked against the subjects of '{topic}'. {failure.Problem.Detail}";
        }
    }

    /// <summary>
    /// A steady producer must not wait for a sample of its topic every second. Data is therefore accepted on an older
    /// sample, but is rejected only on a fresh one.
    /// </summary>
    private async Task<List<RecordFault>> FindFaultsAsync(Part part)
    {
        List<RecordFault> faults = [];
        await CheckAsync(part, faults.Add);
        if (faults is [] || !isStrict || _messages is null || _needsFreshSample)
        {
            return faults;
        }

        _needsFreshSample = true;
        _messages = null;
        _schemas.Clear();
        return await FindFaultsAsync(part);
    }

    private Task<TopicMessages> SampleAsync() => lookups!.MessagesAsync(topic, isStrict, mayBeOld: !_needsFreshSample);

    private async Task CheckAsync(Part part, Action<RecordFault> report)
    {
        _subjects ??= await lookups!.SubjectsAsync(topic, isStrict);
        var subjects = _subjects.Subjects.Where(each => (each.Name == $"{topic}-key") == part.IsKey).ToList();
        if (!part.IsKey && subjects.Exists(each => each.Name != $"{topic}-value"))
        {
            // A subject with the names of the topic and a record can also be that of the keys.
            _messages ??= await SampleAsync();
            var ofKeys = _messages.Of(keys: true).Select(type => $"{topic}-{type}").ToList();
            subjects.RemoveAll(each => ofKeys.Contains(each.Name));
        }

        var followsRecords = subjects is [] && await HasEncodedRecordsAsync(part);
        var subject = part.Choice?.Subject ?? $"{topic}-{part.Name}";
        var frame = RegistryDecoder.FrameOf(part.Data, part.Header, subject, mayBePlain: false);
        if (subjects is [] && _messages!.ArePlain(part.IsKey) && await IsEncodedAsync(part, frame))
        {
            report(new("has a schema id, but the topic's newest records have none. "
                + "Consumers that expect plain data cannot read it, and may stop at this record"));
        }

        if (subjects is [] && !followsRecords && part.Choice is null)
        {
            // Large 64-bit numbers also begin like an id.
            if (frame is null && part.Data!.Length != sizeof(long) && _messages!.HaveUnknownSchemas(part.IsKey))
            {
                report(new("has no schema id, but the topic's newest records seem to have one. "
                    + "The gateway cannot decode them, and the registry's user may lack a permission"));
            }

            return;
        }

        if (frame is not { Id: { } id })
        {
            var evidence = followsRecords ? "the topic's newest records have one"
                : $"the topic has the subject '{subjects.FirstOrDefault()?.Name}'";
            report(new($"has no schema id, but {evidence}. "
                + "Consumers that expect a schema cannot read it, and may stop at this record"));
            return;
        }

        if (!_schemas.ContainsKey((part.IsKey, id)) && _schemas.Count < MaxSchemas)
        {
            // Binary data can resemble an id. Failed lookups of such ids would throttle those of real schemas.
            var isKnown = subjects is [] || await IsOfTopicAsync(part, subjects, id);
            var loaded = isKnown || part.Choice is not null ? await lookups!.SchemaAsync(id, isStrict) : null;
            _schemas[(part.IsKey, id)] = (loaded, !isKnown);
        }

        if (!_schemas.TryGetValue((part.IsKey, id), out var found) || _timeLeft <= TimeSpan.Zero)
        {
            report(RecordFault.Unchecked($"The request has more than {MaxSchemas} schemas, or takes too long."));
            return;
        }

        if (found.IsForeign)
        {
            var names = string.Join("' or '", subjects.Select(each => each.Name));
            report(new($"has a schema that was not found among the versions of '{names}'", $"Its id is {id.Value}"));
        }

        if (found.Lookup is { Schema: { } schema } lookup)
        {
            var message = CheckData(lookup, frame, part, report);
            var used = followsRecords ? _messages!.AllTypes(part.IsKey) : null;
            if (message is not null && used?.Contains(SchemaCache.Shorten(message)) == false)
            {
                report(new($"has the type {message}, but the topic's newest records are {string.Join(", ", used)}"));
            }
            else if (message is not null && schema is ProtoSchema { Messages.Count: > 1 } file)
            {
                await CheckMessageAsync(file, message, part, hasSubject: !followsRecords, report);
            }
        }
        else if (found.Lookup is not null)
        {
            report(RecordFault.Unchecked(found.Lookup.Error!));
        }
    }

    /// <summary>Producers can have changed to another naming strategy, and left the topic's subject behind.</summary>
    private async Task<bool> IsOfTopicAsync(Part part, List<TopicSubject> subjects, SchemaId id)
    {
        if (await lookups!.IsVersionAsync(subjects, id, isStrict))
        {
            return true;
        }

        _messages ??= await SampleAsync();
        return _messages.Repeat(part.IsKey, id);
    }

    /// <summary>Binary data can resemble an id, so the registry must have that schema.</summary>
    private async Task<bool> IsEncodedAsync(Part part, RegistryDecoder.Framed? frame)
    {
        if (part.Choice is not null)
        {
            return true;
        }

        // A plain 64-bit number can begin like an id, although the smaller numbers before it did not.
        if (frame?.Id is not { } id || part.Data!.Length == sizeof(long))
        {
            return false;
        }

        if (!_schemas.ContainsKey((part.IsKey, id)) && _schemas.Count < MaxSchemas)
        {
            _schemas[(part.IsKey, id)] = (await lookups!.SchemaAsync(id, isStrict), IsForeign: false);
        }

        return _schemas.GetValueOrDefault((part.IsKey, id)).Lookup?.Schema is not null;
    }

    /// <summary>A subject that is named after a record has no link to its topics. Only their records show it.</summary>
    private async Task<bool> HasEncodedRecordsAsync(Part part)
    {
        _messages ??= await SampleAsync();
        if (_messages.Failure is { } why)
        {
            Findings.Note = $"No subject of '{topic}' applies to the {part.Name}, so it was not checked fully. {why}";
        }

        return _messages.HaveSchemas(part.IsKey);
    }

    /// <returns>The name of the data's type, or else of its format; null if it cannot be decoded.</returns>
    private string? CheckData(SchemaLookup lookup, RegistryDecoder.Framed frame, Part part, Action<RecordFault> report)
    {
        var began = RealTime.Clock.GetTimestamp();
        using var json = new BoundedJson(RegistryDecoder.BudgetFor(part.Data!.Length));
        try
        {
            var (name, write) = lookup.Schema!.Select(frame.Framing);
            write(frame.Data ?? frame.Framing.Take(frame.Framing.Left), json);
            var value = json.ToElement();
            RecordFault?[] faults =
            [
                json.InvalidTime,
                lookup.Schema.Validate(value, _timeLeft),
                lookup.Encryption?.Check(value, mayBeEncrypted: part.Choice is null),
            ];
            foreach (var fault in faults.OfType<RecordFault>())
            {
                report(fault);
            }

            return name ?? lookup.Type;
        }
        catch (Exception error) when (RegistryDecoder.IsOfData(error))
        {
            if (lookup.Encryption?.CoversPayload != true || part.Choice is not null)
            {
                report(new("cannot be decoded with its schema", error.Message));
            }

            return null;
        }
        finally
        {
            _timeLeft -= RealTime.Clock.GetElapsedTime(began);
        }
    }

    /// <summary>A subject names a file. Only the topic's records show which of its messages consumers expect.</summary>
    private async Task CheckMessageAsync(
        ProtoSchema file, string message, Part part, bool hasSubject, Action<RecordFault> report)
    {
        _messages ??= await SampleAsync();
        var types = hasSubject ? [.. _messages.Of(part.IsKey)] : _messages.AllTypes(part.IsKey);
        var used = types.Intersect(file.Messages).ToList();
        var isUnnamed = part.Choice is { Message: null }
            && RegistrySubjects.MessageOf(part.Choice.Subject, file.Messages) != message;
        if (used is [_, ..] && !used.Contains(message))
        {
            var hasStrays = _messages.AllTypes(part.IsKey).Count > types.Count;
            var newest = string.Join(", ", types) + (hasStrays ? ", apart from single records" : "");
            report(new($"is the Protobuf message {message}, but the topic's newest records are {newest}"));
        }
        else if (isUnnamed && used.Count != 1 && file.HasSeveralRoots)
        {
            report(new($"is encoded as {message}, the first of several Protobuf messages. Name one in 'message'"));
        }
        else if (_messages.Failure is { } why && file.HasSeveralRoots)
        {
            report(new($"was not compared with the Protobuf messages of the topic. {why}"));
        }
    }

    /// <param name="Choice">Null unless the gateway has encoded the data.</param>
    private sealed record Part(string Name, byte[]? Data, byte[]? Header, SchemaChoice? Choice)
    {
        public bool IsKey => Name == "key";
    }
}
