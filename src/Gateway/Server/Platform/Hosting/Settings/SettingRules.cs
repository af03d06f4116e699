using System.Net;
using System.Text.RegularExpressions;
using Quorate.Core.Raft;
using Quorate.Node;
using Quorate.Node.Transport;

namespace Quorate.Server.Platform.Hosting.Settings;

/// <summary>The formats of values that <see cref="GatewaySettings"/> refers to.</summary>
internal static partial class SettingRules
{
    public const string PathBaseRule = "a path such as /quorate that is not one of the API's own, with letters, digits, '.', '_', '~' and '-'";

    public static bool IsPathBase(string text) => PathBase().IsMatch(text);

    public static bool IsListenUrl(string text) => Url().IsMatch(text) && BindingAddress.Parse(text).Port <= ushort.MaxValue;

    public static bool IsOrigin(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var origin)
        && origin is { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "", Fragment: "", Host: not ("*" or "+") };

    public static bool IsId(string text) => NodeOptions.IsName(text, NodeId.MaxLength);

    public static bool IsMember(string text) => text.Split('=', 2) is [var id, var address] && IsId(id) && Addresses.TryParse(address, lowestPort: 1, out _);

    public static bool IsColor(string text) => Color().IsMatch(text);

    /// <summary>A single address is a network of its own.</summary>
    public static IPNetwork? Network(string text) =>
        IPNetwork.TryParse(text, out var network)
        || (IPAddress.TryParse(text, out var address) && IPNetwork.TryParse($"{address}/{address.GetAddressBytes().Length * 8}", out network))
            ? network
            : null;

    [GeneratedRegex(@"^(?!/api/?\z|/(api/v1|_api|hubs|healthz|metrics)(/|\z))(/(?!\.\.?(/|\z))[A-Za-z0-9._~-]+)*/?\z")]
    private static partial Regex PathBase();

    [GeneratedRegex("^(#[0-9a-fA-F]{6}|[a-zA-Z]{3,30})$")]
    private static partial Regex Color();

    [GeneratedRegex(@"^https?://[^/\s:]+(:[0-9]{1,5})?/?$|^https?://\[[0-9a-fA-F:]+\](:[0-9]{1,5})?/?$")]
    private static partial Regex Url();
}
