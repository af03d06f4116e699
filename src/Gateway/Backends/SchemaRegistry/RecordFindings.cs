using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>What is wrong with one key or value.</summary>
/// <param name="Rule">Follows the name of the data in a sentence. It quotes only the schema.</param>
/// <param name="Detail">A further sentence, which can quote the data.</param>
/// <param name="Path">The field, such as <c>.customer.id</c>. It can quote the data too.</param>
internal sealed record RecordFault(string Rule, string? Detail = null, string Path = "")
{
    public static RecordFault Unchecked(string why) => new($"was not checked. {why}");
}

/// <summary>The result of a <see cref="RecordCheck"/>. Equal faults are counted, and not repeated.</summary>
internal sealed class RecordFindings
{
    private const int MaxListed = 10;

    private readonly OrderedDictionary<string, (string Sentence, int Count)> _faults = [];
    private string? _firstField;

    /// <summary>Why the check ended early; null if it did not.</summary>
    public string? Failure { get; set; }

    /// <summary>A warning that does not reject a strict request: a producer need not be allowed to read.</summary>
    public string? Note { get; set; }

    public bool HasFaults => _faults.Count > 0;

    /// <summary>Adds a fault of data that the caller has sent.</summary>
    public void AddSent(string field, RecordFault fault)
    {
        field = SchemaCache.Shorten(field + fault.Path);
        _firstField ??= field;
        Add(fault, $"'{field}' {SentenceOf(fault.Rule)} {SentenceOf(fault.Detail)}".TrimEnd());
    }

    /// <summary>Adds a fault without its details, because stored payloads can be hidden from the caller.</summary>
    public void AddStored(string name, RecordFault fault) => Add(fault, $"{name} {SentenceOf(fault.Rule)}");

    public List<string> Sentences()
    {
        List<string> sentences = Failure is null ? [] : [Failure];
        foreach (var (sentence, count) in _faults.Values.Take(MaxListed))
        {
            sentences.Add(count == 1 ? sentence : $"{sentence} The same applies to {count - 1} more.");
        }

        if (_faults.Count > MaxListed)
        {
            sentences.Add($"Findings that are not listed: {_faults.Values.Skip(MaxListed).Sum(each => each.Count)}.");
        }

        return Note is null ? sentences : [.. sentences, SentenceOf(Note)!];
    }

    /// <exception cref="RefusedRequestException">There is a finding, or the check ended early.</exception>
    public void RequireNone()
    {
        if (HasFaults || Failure is not null)
        {
            var sentences = Sentences();
            var kind = HasFaults ? ApiProblems.InvalidArgument : SystemFailure.Kind;
            var detail = $"{string.Join(' ', sentences)} Nothing was sent. "
                + "To send the data anyway, set 'strict' to false, or pass --raw to the CLI.";
            var problem = new ProblemResult(kind, detail) { Field = _firstField };
            throw new RefusedRequestException(problem.With(ProduceRequest.FindingsMember, sentences));
        }
    }

    private static string? SentenceOf(string? text) =>
        text is null ? null : SchemaCache.Shorten($"{text.TrimEnd('.')}.");

    private void Add(RecordFault fault, string sentence)
    {
        var (first, count) = _faults.GetValueOrDefault(fault.Rule, (sentence, 0));
        _faults[fault.Rule] = (first, count + 1);
    }
}
