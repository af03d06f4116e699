using System.Security.Cryptography;
using System.Text;
using Quorate.Gateway.Adapters;
using Offsets = System.Collections.Generic.Dictionary<Confluent.Kafka.TopicPartition, long>;

namespace Quorate.Gateway.Kafka;

/// <summary>Refuses an action if a group would lose more unread records than the preview reported.</summary>
/// <remarks>
/// A group that advances must not invalidate a preview, so a digest of the losses is not enough. The preview's id ends
/// with them instead, as <c>~Lname=value_name=value</c>, and any gateway can compare them.
/// </remarks>
/// <param name="preview">The id that the action has sent; null during a preview.</param>
internal sealed class LossGuard(string? preview)
{
    private const string Mark = "~L";

    private readonly List<string> _reported = [.. preview?.Split(Mark).ElementAtOrDefault(1)?.Split('_') ?? []];

    /// <param name="kept">The first offset of each partition that the action would keep now.</param>
    /// <param name="isCertain">False if any of the records before those offsets can be lost, or none.</param>
    public void Require(FoundGroups found, Offsets kept, bool isCertain = true)
    {
        // Records arrive and age all the time. Counts are comparable only up to the offsets of the preview.
        var kind = isCertain ? "d" : "r";
        var bounds = OffsetPreviews.AsPreviewed(kept, Reported(kind));
        var losing = found.Groups.FindAll(group => found.UnreadBy(group, isCertain ? kept : bounds) > 0);
        if (preview is null && (isCertain ? losing : found.Groups).Count > 0)
        {
            _reported.Add($"{kind}={OffsetPreviews.SuffixOf(kept)}");
        }

        foreach (var group in losing)
        {
            var digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(group.Name)), 0, 5);
            var why = $"The group '{group.Name}' {(isCertain ? "would" : "could")} now lose unread records";
            Require(kind + digest, found.UnreadBy(group, bounds), why);
        }

        var unknown = found.Doubts.Count + found.Source.Offline.Count;
        if (unknown > 0)
        {
            Require($"{kind}u", unknown, "Some offsets cannot be read now, so a group could lose records");
        }
    }

    public Plan AddTo(Plan plan)
    {
        if (_reported is [])
        {
            return plan;
        }

        var losses = Mark + string.Join('_', _reported);
        return plan with { Seen = new[] { plan.Seen, losses }, IdSuffix = plan.IdSuffix + losses };
    }

    private string? Reported(string name) =>
        _reported.Find(each => each.StartsWith($"{name}=", StringComparison.Ordinal))?[(name.Length + 1)..];

    private void Require(string name, long count, string why)
    {
        if (preview is null)
        {
            _reported.Add($"{name}={count}");
        }
        else if (!long.TryParse(Reported(name), CultureInfo.InvariantCulture, out var limit) || count > limit)
        {
            throw Plan.Refuse($"{why} that the preview did not report. Nothing was changed. Request a new preview.");
        }
    }
}
