using System.Security.Cryptography;
using System.Text;
using Quorate.Core.StateMachine.Documents.Changes;

namespace Quorate.Server.Replication.CollectionChanges;

/// <summary>A caller's position in the changes of one collection of one cluster.</summary>
/// <param name="Source">Identifies the cluster and the collection.</param>
/// <param name="After">The last change that the caller has received.</param>
/// <param name="ListedAt">The head when the caller began to list. The caller needs no deletion from before it.</param>
internal sealed record ChangeCursor(string Source, ChangePosition After, ChangePosition ListedAt)
{
    public const string Field = "since";

    private const int SourceBytes = 8;

    /// <summary>The caller needs every deletion after this position.</summary>
    public ChangePosition NeedsAfter => ListedAt.IsAfter(After) ? ListedAt : After;

    public static string SourceOf(ClusterState state, string collection)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{state.Nodes.Cluster.Value}\0{collection}"));
        return Convert.ToHexStringLower(hash, 0, SourceBytes);
    }

    /// <returns>Null if the text is empty.</returns>
    /// <exception cref="InvalidArgumentException">The text is not a position.</exception>
    public static ChangeCursor? Parse(string? text, string field = Field)
    {
        if (string.IsNullOrEmpty(text))
        {
            return null;
        }

        var parts = text.Split('-');
        if (parts.Length is not (3 or 5) || parts[0].Length != 2 * SourceBytes)
        {
            throw Invalid(field);
        }

        var numbers = Array.ConvertAll(parts[1..], part => ParseNumber(part, field));
        var listedAt = numbers.Length > 2 ? new ChangePosition(numbers[2], numbers[3]) : default;
        return new ChangeCursor(parts[0], new ChangePosition(numbers[0], numbers[1]), listedAt);
    }

    public override string ToString()
    {
        var text = string.Create(CultureInfo.InvariantCulture, $"{Source}-{After.Sequence}-{After.Number}");
        return ListedAt.IsAfter(After)
            ? string.Create(CultureInfo.InvariantCulture, $"{text}-{ListedAt.Sequence}-{ListedAt.Number}")
            : text;
    }

    private static long ParseNumber(string text, string field) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number < long.MaxValue
            ? number
            : throw Invalid(field);

    private static InvalidArgumentException Invalid(string field) =>
        new(field, $"'{field}' must be a position that an earlier page of these changes returned. Omit it to list all documents.");
}
