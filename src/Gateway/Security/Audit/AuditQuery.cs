using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Gateway.Api.OpenApi;

namespace Quorate.Gateway.Audit;

/// <summary>Which entries of the audit are asked for; null members stand for all.</summary>
internal sealed record AuditQuery(
    string? Account, string? Operation, string? Resource, string? Result, string? Level, string? Search, DateTimeOffset? From, DateTimeOffset? To) : IBindable<AuditQuery>
{
    private const string AccountField = "account";
    private const string OperationField = "operationId";
    private const string ResourceField = "resource";
    private const string ResultField = "result";
    private const string LevelField = "level";
    private const string SearchField = "search";

    private static readonly string[] Levels = [AccessLevels.Read, AccessLevels.Write, AccessLevels.Manage];

    /// <exception cref="InvalidArgumentException">A filter has a value that nothing can have.</exception>
    public static ValueTask<AuditQuery?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var (from, to) = QueryFilters.Times(context);
        return ValueTask.FromResult<AuditQuery?>(new AuditQuery(
            Read(AccountField), Read(OperationField), Read(ResourceField), Read(ResultField), QueryFilters.Word(context, LevelField, Levels), Read(SearchField), from, to));

        string? Read(string field) => QueryFilters.Text(context, field);
    }

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter) =>
    [
        new ParameterDoc(AccountField, ParameterLocation.Query, "Only what this account did."),
        new ParameterDoc(OperationField, ParameterLocation.Query, "Only this operation, by its id."),
        new ParameterDoc(ResourceField, ParameterLocation.Query, "Only what was about this path behind `/api/v1/`, or about something below it, such as `locks/orders`; also as a part of a transaction or a batch."),
        new ParameterDoc(ResultField, ParameterLocation.Query, "Only what ended so, such as `forbidden`."),
        new ParameterDoc(LevelField, ParameterLocation.Query, $"{ClosedSet.Describe(Levels)}: only what took this to be allowed to do."),
        new ParameterDoc(SearchField, ParameterLocation.Query, "Only entries with this text in account, action, resource, parts, reason or address, in capitals or not."),
        .. QueryFilters.TimeDocs,
    ];

    /// <summary>What the line of every match has, as JSON writes it.</summary>
    public IReadOnlyList<byte[]> Texts =>
    [
        .. new[] { Account, Operation, Result, Level }.OfType<string>().Select(text => JsonSerializer.SerializeToUtf8Bytes(text, ContractJson.Options)),
        .. Resource is null ? (byte[][])[] : [JsonSerializer.SerializeToUtf8Bytes(Resource, ContractJson.Options)[..^1]],
    ];

    public bool Matches(AuditEntry entry) =>
        (Account is null || entry.Account == Account)
        && (Operation is null || entry.OperationId == Operation)
        && (Resource is null || (entry.Parts ?? []).Append(entry.Resource).Any(path => path == Resource || path.StartsWith(Resource + "/", StringComparison.Ordinal)))
        && (Result is null || entry.Result == Result)
        && (Level is null || entry.Level == Level)
        && (Search is null || Array.Exists([entry.Account, entry.OperationId, entry.Resource, entry.Reason, entry.Address, .. entry.Parts ?? []], text => text?.Contains(Search, StringComparison.OrdinalIgnoreCase) == true))
        && !(entry.At < From) && !(entry.At >= To);
}
