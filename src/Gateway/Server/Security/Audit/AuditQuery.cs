using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Security.Audit;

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
        new ParameterDoc(AccountField, ParameterLocation.Query, "Returns only entries of this account."),
        new ParameterDoc(OperationField, ParameterLocation.Query, "Returns only entries with this operation id."),
        new ParameterDoc(ResourceField, ParameterLocation.Query,
            "Returns only entries for this path or below it, relative to `/api/v1/`, such as `locks/orders`. Also matches operations within transactions "
            + "and batches."),
        new ParameterDoc(ResultField, ParameterLocation.Query, "Returns only entries with this result, such as `forbidden`."),
        new ParameterDoc(LevelField, ParameterLocation.Query, $"{ClosedSet.Describe(Levels)}: returns only actions that required this access level."),
        new ParameterDoc(SearchField, ParameterLocation.Query,
            "Returns only entries whose account, action, resource, parts, result, reason or address contains this string "
            + "(case-insensitive). An action also matches in words, as in `delete key` or `delete key orders/1`."),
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
        && (Resource is null || (entry.Parts ?? []).Append(entry.Resource).Any(IsAtResource))
        && (Result is null || entry.Result == Result)
        && (Level is null || entry.Level == Level)
        && (Search is null || SearchedTexts(entry).Any(HasSearch))
        && !(entry.At < From) && !(entry.At >= To);

    /// <summary>The stored members, and the words in which the console shows them.</summary>
    private static IEnumerable<string?> SearchedTexts(AuditEntry entry) =>
    [
        entry.Account, entry.OperationId, entry.Resource, entry.Reason, entry.Address, entry.Result,
        .. entry.Parts ?? [],
        OperationWords.OfResult(entry.Result),
        .. Phrases(entry.OperationId, entry.Result, entry.Resource),
        .. (entry.Deleted ?? []).SelectMany(path => Phrases(OperationWords.DeletionOf(path), AuditReporter.Done, path)),
    ];

    private static IEnumerable<string> Phrases(string operation, string result, string resource) =>
        from action in new[] { OperationWords.Of(operation), OperationWords.Past(operation, result) }
        from target in new[] { resource, ActionTarget.Of(resource).Label }
        select $"{action} {target}";

    /// <summary>A part can end with a query, which names the jobs or entries that an action selected.</summary>
    private bool IsAtResource(string path) =>
        path.StartsWith(Resource!, StringComparison.Ordinal) && path.AsSpan(Resource!.Length) is [] or ['/' or '?', ..];

    /// <summary>Names in paths are percent-encoded, and users search for either form.</summary>
    private bool HasSearch(string? text) => text is not null
        && (text.Contains(Search!, StringComparison.OrdinalIgnoreCase)
            || Uri.UnescapeDataString(text).Contains(Search!, StringComparison.OrdinalIgnoreCase));
}
