namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>A key or a value in a topic's newest records.</summary>
/// <param name="Type">The name of its type, or else of its format; null if no schema decodes it.</param>
/// <param name="SchemaId">Null if the data refers to no schema.</param>
internal sealed record SampledData(string? Type, string? SchemaId);

/// <summary>The keys and values of a topic's newest records, newest first.</summary>
/// <param name="Failure">Why the records could not be read.</param>
internal sealed record TopicMessages(List<SampledData> Keys, List<SampledData> Values, string? Failure = null)
{
    private static readonly string[] Formats = [SchemaTypes.Avro, SchemaTypes.Json, SchemaTypes.Protobuf];

    public bool IsEmpty => Keys.Count + Values.Count == 0;

    /// <summary>The subjects that <c>RecordNameStrategy</c> gives to the values and the keys.</summary>
    public List<string> RecordNames => [.. AllTypes(keys: false).Union(AllTypes(keys: true)).Except(Formats)];

    /// <summary>
    /// Whether at least half of the data has a schema. A few test messages, or binary values that happen to fit a
    /// schema, do not change what consumers expect.
    /// </summary>
    public bool HaveSchemas(bool keys)
    {
        var data = DataOf(keys);
        return data.Count > 0 && 2 * data.Count(each => each.Type is not null) >= data.Count;
    }

    /// <summary>Whether at least half of the data repeats the ids of schemas that do not decode it.</summary>
    public bool HaveUnknownSchemas(bool keys)
    {
        var data = DataOf(keys);
        var repeats = CountUndecodedIds(keys).Select(each => each.Value).Where(count => count > 1);
        return data.Count > 0 && 2 * repeats.Sum() >= data.Count;
    }

    /// <summary>The ids that at least half of the data has, although their schemas do not decode it.</summary>
    public IEnumerable<string> UsualUndecodedIds(bool keys) =>
        CountUndecodedIds(keys).Where(each => 2 * each.Value >= DataOf(keys).Count).Select(each => each.Key);

    /// <summary>Whether several records exist, and none refers to a schema.</summary>
    public bool ArePlain(bool keys) => DataOf(keys).Count > 1 && DataOf(keys).TrueForAll(each => each.SchemaId is null);

    /// <summary>Whether more than one stray record has this schema.</summary>
    public bool Repeat(bool keys, SchemaId id) =>
        DataOf(keys).Count(each => each.Type is not null && each.SchemaId == id.Value) > 1;

    /// <summary>Includes the rare types, which are usual in a topic without a subject.</summary>
    public List<string> AllTypes(bool keys) => [.. TypesOf(keys).Distinct()];

    /// <summary>One stray record must not approve more of its type, so it counts only while no type repeats.</summary>
    public IEnumerable<string> Of(bool keys)
    {
        var types = TypesOf(keys).GroupBy(name => name).ToList();
        var repeated = types.FindAll(type => type.Count() > 1);
        return (repeated is [] ? types : repeated).Select(type => type.Key);
    }

    private IEnumerable<KeyValuePair<string, int>> CountUndecodedIds(bool keys)
    {
        var undecoded = DataOf(keys).Where(each => each.Type is null);
        return undecoded.Select(each => each.SchemaId).OfType<string>().CountBy(id => id);
    }

    private IEnumerable<string> TypesOf(bool keys) => DataOf(keys).Select(each => each.Type).OfType<string>();

    private List<SampledData> DataOf(bool keys) => keys ? Keys : Values;
}
