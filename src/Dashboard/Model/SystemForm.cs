namespace Quorate.Dashboard.Model;

/// <summary>The fields of the dialog that adds or edits an attached system.</summary>
/// <remarks>
/// The options <c>allow</c>, <c>payloads</c> and <c>dormant</c> have their own controls. The other stored options have
/// their
/// own field, so that a pasted address does not remove them. An option in the text takes precedence over both.
/// </remarks>
public sealed class SystemForm
{
    internal const string DormantOption = "dormant";

    private const string DormantPreset = "1d";
    private const string DormantOff = "off";
    private const string AllowOption = "allow";
    private const string PayloadsOption = "payloads";

    private readonly HashSet<string> _allowed = [];

    /// <summary>Null if the stored connection string lacks the option, and the user has not chosen.</summary>
    private string? _payloads = PayloadPolicies.Default;
    private string? _dormant = DormantPreset;

    public string Text { get; set; } = "";

    /// <summary>Further options, as in a connection string.</summary>
    internal string? Options { get; set; }

    /// <summary>Not encoded. Unless it is empty, it replaces the password in the text.</summary>
    internal string? Password { get; set; }

    internal IReadOnlyList<OperationGroup> Groups => OperationGroups.Of(Kind);

    /// <summary>Whether the system has queues or consumer groups.</summary>
    internal bool CanBeDormant => Kind is "redis" or "kafka";

    /// <summary>The value that the option has, or that it gets when it is selected.</summary>
    internal string DormantAfter => HasDormant ? Dormant! : DormantPreset;

    internal bool HasDormant
    {
        get => Dormant is not (null or DormantOff);
        set
        {
            if (value != HasDormant)
            {
                _dormant = value ? DormantPreset : null;
                Rewrite(DormantOption, _ => []);
            }
        }
    }

    public string Payloads
    {
        get => NamedPayloads ?? PayloadPolicies.Default;
        set
        {
            _payloads = value;
            Rewrite(PayloadsOption, _ => []);
        }
    }

    /// <inheritdoc cref="ConnectionText.TargetOf"/>
    public string Target => ConnectionText.TargetOf(Parsed.ToString());

    public string ConnectionString => Parsed
        .With(DormantOption, Dormant is { } dormant ? [dormant] : [])
        .With(AllowOption, Allowed)
        .With(PayloadsOption, NamedPayloads is { } payloads ? [payloads] : [])
        .ToString();

    /// <summary>The three text fields as one connection string.</summary>
    private ConnectionText Parsed
    {
        get
        {
            var typed = ConnectionText.Parse(Text ?? "");
            var names = typed.Options.Select(ConnectionText.NameOf).ToHashSet();
            var further = Further.Options.Where(option => !names.Contains(ConnectionText.NameOf(option)));
            var whole = typed with { Options = [.. further, .. typed.Options] };
            return string.IsNullOrEmpty(Password) ? whole : whole.SetPassword(Uri.EscapeDataString(Password));
        }
    }

    private ConnectionText Further => ConnectionText.Parse($"?{Options?.Trim().TrimStart('?')}");

    private string? Dormant => Parsed.List(DormantOption).LastOrDefault() ?? (CanBeDormant ? _dormant : null);

    private string? NamedPayloads => Parsed.List(PayloadsOption).LastOrDefault() ?? _payloads;

    private string Kind => Parsed.Address.Split("://")[0] switch
    {
        "rediss" => "redis",
        "kafkas" => "kafka",
        "etcds" => "etcd",
        var kind => kind,
    };

    private IEnumerable<string> Offered => Groups.SelectMany(group => group.Operations);

    private string[] Allowed => [.. Offered.Where(_allowed.Contains).Union(Parsed.List(AllowOption))];

    public static SystemForm Of(string connectionString)
    {
        var stored = ConnectionText.Parse(connectionString);
        var form = new SystemForm
        {
            Text = stored.Address,
            Options = string.Join('&', stored.Options),
            _dormant = stored.List(DormantOption).LastOrDefault(),
            _payloads = stored.List(PayloadsOption).LastOrDefault(),
        };
        form.Rewrite(PayloadsOption, _ => []);
        if (form.CanBeDormant)
        {
            form.Rewrite(DormantOption, _ => []);
        }

        form.Allow([.. form.Offered.Intersect(form.Allowed)], isAllowed: true);
        return form;
    }

    /// <summary>The connection strings that a text can mean. A usual port determines the kind of a bare address.</summary>
    internal static IReadOnlyList<string> Completions(string text)
    {
        var address = text.Trim();
        if (address.Contains("://", StringComparison.Ordinal) || !int.TryParse(address.Split('?')[0].Split(':')[^1], out var port))
        {
            return [text];
        }

        string[] kinds = port switch
        {
            6379 or 26379 => ["redis"],
            2379 => ["etcd"],
            9092 => ["kafka"],
            _ => ["redis", "etcd", "kafka"],
        };
        return [.. kinds.Select(kind => $"{kind}://{address}")];
    }

    /// <summary>A copy with another text and the same choices.</summary>
    internal SystemForm With(string text)
    {
        var copy = (SystemForm)MemberwiseClone();
        copy.Text = text;
        return copy;
    }

    /// <summary>Merges another user's change. The address, each option and each allowed operation count as fields.</summary>
    internal SystemForm Merge(string before, string after)
    {
        var change = new OtherChange<ConnectionText>(Normalize(before), Normalize(after));

        // The typed password must not appear in the text.
        var withoutPassword = With(Text);
        withoutPassword.Password = null;
        var mine = ConnectionText.Parse(withoutPassword.ConnectionString);
        var names = mine.Options.Concat(change.After.Options).Select(ConnectionText.NameOf).Distinct();
        var options = names.Select(name => change.Merge(Written(mine, name), text => Written(text, name)));
        var merged = new ConnectionText(change.Merge(mine.Address, text => text.Address), [.. options.Except([""])]);
        var form = Of(merged.With(AllowOption, change.MergeList(Allowed, text => text.List(AllowOption))).ToString());
        form.Password = Password;
        return form;

        static ConnectionText Normalize(string stored) => ConnectionText.Parse(Of(stored).ConnectionString);

        static string Written(ConnectionText text, string name) =>
            string.Join('&', text.Options.Where(option => ConnectionText.NameOf(option) == name));
    }

    public bool Allows(string operation) => Allowed.Contains(operation);

    public void Allow(IReadOnlyList<string> operations, bool isAllowed)
    {
        Rewrite(AllowOption, values => [.. values.Except(operations)]);
        _allowed.ExceptWith(operations);
        if (isAllowed)
        {
            _allowed.UnionWith(operations);
        }
    }

    /// <summary>Changes an option in both fields that can have it.</summary>
    private void Rewrite(string name, Func<string[], string[]> change)
    {
        var typed = ConnectionText.Parse(Text ?? "");
        Text = typed.With(name, change(typed.List(name))).ToString();
        Options = string.Join('&', Further.With(name, change(Further.List(name))).Options);
    }
}
