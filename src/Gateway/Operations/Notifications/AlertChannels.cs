using Quorate.Gateway.Hosting;

namespace Quorate.Gateway.Notifications;

/// <summary>The channels of the configuration, one in each line: <c>name kind address [least severity]</c>. Addresses hold tokens and passwords, so the setting is a secret.</summary>
internal sealed record AlertChannels(IReadOnlyList<AlertChannel> All)
{
    /// <exception cref="StartupException">A line is wrong; it is named by its number.</exception>
    public static AlertChannels Read(IConfiguration configuration)
    {
        var (channels, errors) = (new List<AlertChannel>(), new List<string>());
        foreach (var (index, line) in (GatewaySettings.Channels.Text(configuration) ?? "").Split('\n', StringSplitOptions.TrimEntries)
            .Index().Where(line => line.Item is [not '#', ..]))
        {
            if (Parse(line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)) is { } channel && !channels.Exists(other => other.View.Name == channel.View.Name))
            {
                channels.Add(channel);
            }
            else
            {
                errors.Add($"{Secrets.AlertChannels}, line {index + 1}: write a name of its own; then webhook, chat or alertmanager with an http(s) address, "
                    + "or mail with smtp(s)://host?from=…&to=…; then perhaps info, warning or critical.");
            }
        }

        return errors.Count == 0 ? new(channels) : throw new StartupException(errors);
    }

    private static AlertChannel? Parse(string[] words) =>
        words is [var name, var kind, var text, .. ([] or [ProblemSeverities.Info or ProblemSeverities.Warning or ProblemSeverities.Critical]) and var least]
        && Uri.TryCreate(text, UriKind.Absolute, out var address)
        && (kind == AlertChannel.Mail ? AlertChannel.IsMail(address) : kind is AlertChannel.Webhook or AlertChannel.Chat or AlertChannel.Alertmanager && address.Scheme is "http" or "https")
            ? new AlertChannel(new AlertChannelView(name, kind, address.Host, least.FirstOrDefault(ProblemSeverities.Warning)), address)
            : null;
}
