using Quorate.Gateway.Hosting;

namespace Quorate.Gateway.Notifications;

/// <summary>All notification channels of the process: those of the configuration, then those that were added through the API.</summary>
internal sealed class AlertChannels(IReadOnlyList<AlertChannel> configured)
{
    public IReadOnlyList<AlertChannel> All { get; private set; } = configured;

    /// <summary>Reads one channel per line: <c>name kind address [minimum severity]</c>.</summary>
    /// <exception cref="StartupException">Names each invalid line by its number, because addresses contain secrets.</exception>
    public static AlertChannels Read(IConfiguration configuration)
    {
        var (channels, errors) = (new List<AlertChannel>(), new List<string>());
        foreach (var (index, line) in (GatewaySettings.Channels.Text(configuration) ?? "").Split('\n', StringSplitOptions.TrimEntries)
            .Index().Where(line => line.Item is [not '#', ..]))
        {
            if (Add(line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries), channels) is { } error)
            {
                errors.Add($"{Secrets.AlertChannels}, line {index + 1}: {error}");
            }
        }

        return errors.Count == 0 ? new(channels) : throw new StartupException(errors);
    }

    public static bool IsSeverity(string? text) => text is ProblemSeverities.Info or ProblemSeverities.Warning or ProblemSeverities.Critical;

    public AlertChannel? Find(string name) => All.FirstOrDefault(channel => channel.View.Name == name);

    /// <summary>A configured channel takes precedence over a stored one of the same name.</summary>
    public void SetStored(IEnumerable<AlertChannel> stored) =>
        All = [.. All.Where(channel => !channel.View.IsStored).UnionBy(stored, channel => channel.View.Name)];

    /// <returns>The error; null if the channel was added.</returns>
    private static string? Add(string[] words, List<AlertChannel> channels)
    {
        if (words is not [var name, var kind, var text, .. { Length: <= 1 } rest])
        {
            return "Expected a name, a kind, an address without spaces and, optionally, a minimum severity.";
        }

        var severity = rest.FirstOrDefault(ProblemSeverities.Warning);
        var error = channels.Exists(other => other.View.Name == name) ? "An earlier line has the same name."
            : !ChannelAddress.IsKind(kind) ? $"The kind {ChannelAddress.KindRule}."
            : !IsSeverity(severity) ? "The severity must be info, warning or critical."
            : null;
        try
        {
            if (error is null)
            {
                var address = ChannelAddress.Parse(kind, text);
                channels.Add(new AlertChannel(new AlertChannelView(name, kind, address.Url.Host, severity), () => address));
            }

            return error;
        }
        catch (FormatException invalid)
        {
            return AlertChannel.Describe(invalid);
        }
    }
}
