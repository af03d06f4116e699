namespace Quorate.Gateway.Backends.Adapters;

/// <summary>Decodes keys and values that refer to a schema.</summary>
internal interface IRecordDecoder
{
    /// <summary>For a system without schemas.</summary>
    static readonly IRecordDecoder None = new NoDecoder();

    /// <summary>Fetches the schemas of the records, but waits only briefly for them. It does not fail: an error is a part of the decoded data.</summary>
    /// <returns>A function that decodes any of these records, on one thread at a time.</returns>
    Task<Func<RawRecord, DecodedRecord>> PrepareAsync(string topic, IEnumerable<RawRecord> records);

    private sealed class NoDecoder : IRecordDecoder
    {
        public Task<Func<RawRecord, DecodedRecord>> PrepareAsync(string topic, IEnumerable<RawRecord> records) =>
            Task.FromResult<Func<RawRecord, DecodedRecord>>(_ => default);
    }
}

/// <param name="Key">Null if the key refers to no schema.</param>
/// <param name="Value">Null if the value refers to no schema.</param>
/// <param name="Bytes">An estimate of the memory and the work that decoding took.</param>
internal readonly record struct DecodedRecord(DecodedData? Key, DecodedData? Value, int Bytes)
{
    public SystemRecord AddTo(SystemRecord view) => Key is null && Value is null ? view : view with { DecodedKey = Key, DecodedValue = Value };
}
