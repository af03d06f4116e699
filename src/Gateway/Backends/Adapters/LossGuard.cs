using System.Numerics;
using System.Security.Cryptography;
using System.Text;

namespace Quorate.Gateway.Backends.Adapters;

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

    public bool IsPreview => preview is null;

    /// <summary>A short name without the separators of the id.</summary>
    public static string NameOf(string group) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(group)), 0, 5);

    public Plan AddTo(Plan plan)
    {
        if (_reported is [])
        {
            return plan;
        }

        var losses = Mark + string.Join('_', _reported);
        return plan with { Seen = new[] { plan.Seen, losses }, IdSuffix = plan.IdSuffix + losses };
    }

    public void Report(string name, string value) => _reported.Add($"{name}={value}");

    public string? Reported(string name) =>
        _reported.Find(each => each.StartsWith($"{name}=", StringComparison.Ordinal))?[(name.Length + 1)..];

    /// <param name="losses">Numbers that grow with the loss. An action may exceed none of its preview's.</param>
    public void Require(string name, BigInteger[] losses, string why)
    {
        if (IsPreview)
        {
            Report(name, string.Join('.', losses.Select(loss => loss.ToString(CultureInfo.InvariantCulture))));
            return;
        }

        var limits = Reported(name)?.Split('.') ?? [];
        if (limits.Length != losses.Length || losses.Zip(limits, IsWithin).Contains(false))
        {
            throw Plan.Refuse($"{why} that the preview did not report. Nothing was changed. Request a new preview.");
        }
    }

    private static bool IsWithin(BigInteger loss, string reported) =>
        BigInteger.TryParse(reported, CultureInfo.InvariantCulture, out var limit) && loss <= limit;
}
