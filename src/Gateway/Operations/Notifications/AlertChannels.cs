using Quorate.Node;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Gateway.Operations.Notifications;

/// <summary>All notification channels of the process: those of the configuration, then those that were added through the API.</summary>
internal sealed class AlertChannels(IReadOnlyList<AlertChannel> configured)
{
    private const string ViewOption = "view=";
    private const string WithErrorTexts = "errorTexts=true";
    private const string WithoutErrorTexts = "errorTexts=false";

    public IReadOnlyList<AlertChannel> All { get; private set; } = configured;

    /// <summary>Reads one channel per line: <c>name kind address [minimum severity] [view=NAME] [errorTexts=true]</c>.</summary>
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
        var option = words.Skip(3).FirstOrDefault(word => word is WithErrorTexts or WithoutErrorTexts);
        bool? errorTexts = option is null ? null : option == WithErrorTexts;
        words = Array.FindAll(words, word => word != option);
        var view = words is [_, _, _, .., var last] && last.StartsWith(ViewOption, StringComparison.Ordinal) ? last[ViewOption.Length..] : null;
        if ((view is null ? words : words[..^1]) is not [var name, var kind, var text, .. { Length: <= 1 } rest])
        {
            return "Expected a name, a kind, an address without spaces and, optionally, a minimum severity. The last word can be view=NAME. "
                + $"The line can also have {WithErrorTexts}.";
        }

        var severity = rest.FirstOrDefault(ProblemSeverities.Warning);
        var error = channels.Exists(other => other.View.Name == name) ? "An earlier line has the same name."
            : !ChannelAddress.IsKind(kind) ? $"The kind {ChannelAddress.KindRule}."
            : !IsSeverity(severity) ? "The severity must be info, warning or critical."
            : view is not null && !NodeOptions.IsName(view, 64) ? "The view must be 1 to 64 letters, digits, '.', '_' or '-'."
            : null;
        try
        {
            if (error is null)
            {
                var address = ChannelAddress.Parse(kind, text);
                var shown = new AlertChannelView(name, kind, address.Url.Host, severity) { View = view, ErrorTexts = errorTexts };
                channels.Add(new AlertChannel(shown, () => address));
            }

            return error;
        }
        catch (FormatException invalid)
        {
            return AlertChannel.Describe(invalid);
        }
    }
}
