namespace Quorate.Dashboard.Model;

/// <summary>The fields of the dialog that adds or edits an attached system.</summary>
/// <remarks>
/// The options <c>allow</c>, <c>payloads</c> and <c>dormant</c> have their own controls. All other options stay in the
/// text as they were written.
/// </remarks>
public sealed class SystemForm
{
    internal const string DormantOption = "dormant";

    private const string DormantPreset = "1d";
    private const string AllowOption = "allow";
    private const string PayloadsOption = "payloads";

    private readonly HashSet<string> _allowed = [];
    private string _payloads = PayloadPolicies.Granted;
    private bool _presetsDormant = true;

    public string Text { get; set; } = "";

    internal IReadOnlyList<OperationGroup> Groups => OperationGroups.Of(Kind);

    /// <summary>Whether the system has queues or consumer groups.</summary>
    internal bool CanBeDormant => Kind is "redis" or "kafka";

    /// <summary>The value that the option has, or that it gets when it is selected.</summary>
    internal string DormantAfter => WrittenDormant is null or "off" ? DormantPreset : WrittenDormant;

    /// <summary>A value in the text takes precedence over the preset, and stays as it was written.</summary>
    internal bool HasDormant
    {
        get => WrittenDormant is null ? _presetsDormant && CanBeDormant : WrittenDormant != "off";
        set
        {
            _presetsDormant = value;
            if (value != HasDormant)
            {
                Text = Parsed.With(DormantOption, []).ToString();
            }
        }
    }

    /// <summary>An option in the text takes precedence, so that a pasted connection string is used as it is.</summary>
    public string Payloads
    {
        get => Parsed.List(PayloadsOption).LastOrDefault() ?? _payloads;
        set
        {
            _payloads = value;
            Text = Parsed.With(PayloadsOption, []).ToString();
        }
    }

    /// <summary>The part of the connection string that a test of the connection depends on.</summary>
    public string Target => Parsed.With(AllowOption, []).With(PayloadsOption, []).With(DormantOption, []).ToString();

    public string ConnectionString =>
        Preset.With(AllowOption, Allowed)
            .With(PayloadsOption, Payloads == PayloadPolicies.Open ? [] : [Payloads]).ToString();

    private ConnectionText Parsed => ConnectionText.Parse(Text);

    private ConnectionText Preset =>
        HasDormant && WrittenDormant is null ? Parsed.With(DormantOption, [DormantPreset]) : Parsed;

    private string? WrittenDormant => Parsed.List(DormantOption).LastOrDefault();

    private string Kind => Text.Trim().Split("://")[0] switch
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
        var form = new SystemForm { Text = connectionString, _presetsDormant = false };
        form.Payloads = form.Parsed.List(PayloadsOption).LastOrDefault() ?? PayloadPolicies.Open;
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
        var mine = ConnectionText.Parse(ConnectionString);
        var names = mine.Options.Concat(change.After.Options).Select(ConnectionText.NameOf).Distinct();
        var options = names.Select(name => change.Merge(Written(mine, name), text => Written(text, name)));
        var merged = new ConnectionText(change.Merge(mine.Address, text => text.Address), [.. options.Except([""])]);
        return Of(merged.With(AllowOption, change.MergeList(Allowed, text => text.List(AllowOption))).ToString());

        static ConnectionText Normalize(string stored) => ConnectionText.Parse(Of(stored).ConnectionString);

        static string Written(ConnectionText text, string name) =>
            string.Join('&', text.Options.Where(option => ConnectionText.NameOf(option) == name));
    }

    public bool Allows(string operation) => Allowed.Contains(operation);

    public void Allow(IReadOnlyList<string> operations, bool isAllowed)
    {
        Text = Parsed.With(AllowOption, [.. Parsed.List(AllowOption).Except(operations)]).ToString();
        _allowed.ExceptWith(operations);
        if (isAllowed)
        {
            _allowed.UnionWith(operations);
        }
    }
}
