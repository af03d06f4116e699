using System.Text.RegularExpressions;

namespace Quorate.Common.Hosting;

/// <summary>A connection string as it was written, valid or not. A change to one part keeps the spelling of the others.</summary>
/// <param name="Address">The text before the options, including the credentials.</param>
/// <param name="Options">Each as <c>name=value</c>, percent-encoded.</param>
internal sealed partial record ConnectionText(string Address, IReadOnlyList<string> Options)
{
    private const string Secret = "secret";

    /// <summary>The options that have several values.</summary>
    private static readonly string[] Lists = ["allow", "locks", "queues", "jobs", "groups", "patroni", "scope", "extensions"];

    /// <summary>The password in the address, percent-encoded; empty if there is none.</summary>
    public string Password => AddressPassword().Match(Address).Groups[Secret].Value;

    public bool HasMask => Password == SystemConnection.Mask || Options.Any(IsMasked);

    public static ConnectionText Parse(string text)
    {
        text = text.Trim();
        var query = text.IndexOf('?', AddressPassword().Match(text).Length);
        return query < 0 ? new(text, []) : new(text[..query], text[(query + 1)..].Split('&', StringSplitOptions.RemoveEmptyEntries));
    }

    /// <summary>Replaces each password and token by <see cref="SystemConnection.Mask"/>.</summary>
    public static string MaskSecrets(string text)
    {
        var parsed = Parse(text).WithPassword(SystemConnection.Mask);
        return (parsed with { Options = [.. parsed.Options.Select(Mask)] }).ToString();
    }

    /// <summary>
    /// A form for comparisons. Hosts, options and their lists are sets, and percent-encoding and the default of <c>payloads</c> make no difference.
    /// </summary>
    public static string Canonical(string text)
    {
        var parsed = Parse(text);
        var address = Hosts()
            .Replace(parsed.WithPassword(Reencode(parsed.Password)).Address, hosts => SetOf(hosts.Value.Split(',')));
        var options = parsed.Options.GroupBy(NameOf, ValueOf).Select(CanonicalOption)
            .Except(["allow=", $"payloads={PayloadPolicies.Default}"]);
        return new ConnectionText(address, [.. options.Order(StringComparer.Ordinal)]).ToString();
    }

    /// <summary>The part of a connection string that a test of the connection depends on.</summary>
    public static string TargetOf(string text) =>
        Parse(text).With("allow", []).With("payloads", []).With("dormant", []).ToString();

    public static string NameOf(string option) => option.Split('=')[0];

    public static string ValueOf(string option) => option.Split('=', 2).ElementAtOrDefault(1) ?? "";

    public static bool IsMasked(string option) => SecretOf(option) == SystemConnection.Mask;

    /// <summary>Returns the option without its secret.</summary>
    public static string Mask(string option)
    {
        if (SecretOf(option) == "")
        {
            return option;
        }

        if (!IsRegistry(option))
        {
            return $"{NameOf(option)}={SystemConnection.Mask}";
        }

        var parts = RegistryPassword().Match(RegistryOf(option)).Groups;
        Func<string, string> encode = option.Contains('@') ? text => text : Uri.EscapeDataString;
        return $"{NameOf(option)}={encode(parts["before"].Value)}{SystemConnection.Mask}{encode(parts["after"].Value)}";
    }

    /// <summary>Changes nothing if the address has no password.</summary>
    public ConnectionText WithPassword(string password)
    {
        var found = AddressPassword().Match(Address).Groups[Secret];
        return found.Success ? this with { Address = Address[..found.Index] + password + Address[(found.Index + found.Length)..] } : this;
    }

    /// <summary>Adds, replaces or removes the password, and keeps the user. Changes nothing without a scheme.</summary>
    /// <param name="password">Percent-encoded; empty to remove it.</param>
    public ConnectionText SetPassword(string password)
    {
        if (Address.Split("://", 2) is not [var scheme, var rest])
        {
            return this;
        }

        var end = rest.LastIndexOf('@');
        var user = end < 0 ? "" : rest[..end].Split(':')[0];
        var credentials = password == "" ? user : $"{user}:{password}";
        var separator = credentials == "" ? "" : "@";
        return this with { Address = $"{scheme}://{credentials}{separator}{rest[(end + 1)..]}" };
    }

    /// <summary>The decoded values of an option that can be repeated or have several values.</summary>
    public string[] List(string name) =>
    [
        .. Options.Where(option => NameOf(option) == name)
            .SelectMany(option => ValueOf(option).Split(',', StringSplitOptions.RemoveEmptyEntries)).Select(Uri.UnescapeDataString),
    ];

    /// <summary>Replaces an option. Without values, the option is removed.</summary>
    public ConnectionText With(string name, IReadOnlyCollection<string> values)
    {
        var others = Options.Where(option => NameOf(option) != name);
        var option = $"{name}={string.Join(',', values.Select(Uri.EscapeDataString))}";
        return this with { Options = [.. values.Count == 0 ? others : others.Append(option)] };
    }

    public override string ToString() => Options.Count == 0 ? Address : $"{Address}?{string.Join('&', Options)}";

    private static string CanonicalOption(IGrouping<string, string> values)
    {
        if (!Lists.Contains(values.Key))
        {
            return string.Join('&', values.Select(value => $"{values.Key}={Reencode(value)}"));
        }

        var items = values.SelectMany(value => value.Split(',', StringSplitOptions.RemoveEmptyEntries));
        return $"{values.Key}={SetOf(items.Select(Reencode))}";
    }

    private static string SetOf(IEnumerable<string> items) => string.Join(',', items.Distinct().Order(StringComparer.Ordinal));

    private static string Reencode(string text) => Uri.EscapeDataString(Uri.UnescapeDataString(text));

    private static bool IsRegistry(string option) => NameOf(option).Equals("registry", StringComparison.OrdinalIgnoreCase);

    /// <summary>The option holds the URL either as it is or percent-encoded.</summary>
    private static string RegistryOf(string option) => option.Contains('@') ? ValueOf(option) : Uri.UnescapeDataString(ValueOf(option));

    /// <returns>Empty if the option has no secret.</returns>
    private static string SecretOf(string option)
    {
        if (IsRegistry(option))
        {
            return RegistryPassword().Match(RegistryOf(option)).Groups[Secret].Value;
        }

        return SecretName().IsMatch(NameOf(option)) ? ValueOf(option) : "";
    }

    [GeneratedRegex(@"(?<=^\w+://([^/]*@)?)[^/@]+(?=/|$)")]
    private static partial Regex Hosts();

    /// <summary>The first alternative also finds a password whose special characters were not encoded.</summary>
    [GeneratedRegex(@"^\w+://[^:@/?]*:((?<secret>(?!@)((?![?&]registry=).)+)|(?<secret>[^@/?]+))@", RegexOptions.Singleline)]
    private static partial Regex AddressPassword();

    [GeneratedRegex("^(?<before>[^:]*:[^:]*:)(?<secret>.+)(?<after>@.*)$", RegexOptions.Singleline)]
    private static partial Regex RegistryPassword();

    /// <summary>Matches <c>sentinelPassword</c> and <c>registryToken</c>, and similar names that a user could type.</summary>
    [GeneratedRegex("(password|token|secret)$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SecretName();
}
