using System.ComponentModel;
using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;
using static Quorate.Gateway.Tests.Reference.GeneratedFile;

namespace Quorate.Gateway.Tests.Settings;

/// <summary>
/// Generates the settings reference and <c>--help</c> from <see cref="GatewaySettings"/>. The help is a source file because it is a public constant.
/// </summary>
public sealed class GeneratedTextTests
{
    private const int KeyWidth = 32;
    private const int HelpWidth = 120;

    [Fact]
    public void Reference_IsCurrent()
    {
        var text = new StringBuilder();
        foreach (var (category, setting) in Declared())
        {
            text.Append(category is null ? "" : $"\n## {category}\n\n| Key | Default | Values | Meaning |\n|---|---|---|---|\n");
            var keys = $"`{NameOf(setting)}`{(setting.Option is null ? "" : $" (`{setting.Option}`)")}{(setting.IsSecret ? $", `{setting.Key}File`" : "")}";
            var preset = setting.DefaultNote ?? (DefaultOf(setting) is { } value ? $"`{value}`" : "None");
            text.Append($"| {keys} | {preset} | {ValuesOf(setting)} | {setting.Meaning} |\n");
        }

        AssertTables("docs/reference/settings.md", text.ToString());
    }

    [Fact]
    public void Help_IsCurrent()
    {
        List<string> lines =
        [
            "Quorate gateway: REST, live feed and console, by default with a three-node cluster inside.",
            "",
            "Usage: dotnet run --project src/Gateway -- [options]",
            "",
            .. GatewaySettings.All.Where(setting => setting.Option is not null)
                .SelectMany(setting => Entry(setting is FlagSetting ? setting.Option! : $"{setting.Option} VALUE", Summary(setting))),
            .. Entry("--help", "Show this help."),
            "",
            "Give any setting as --Section:Key VALUE, in appsettings.json, or as an environment variable with __ for each colon.",
            "Sizes and durations take units, such as 1GiB and 30s. A list is a JSON array, or one string with separators.",
        ];
        foreach (var (category, setting) in Declared())
        {
            lines.AddRange(category is null ? [] : ["", $"{category}:"]);
            lines.AddRange(Entry(NameOf(setting), setting.Option is null ? Summary(setting) : $"The same as {setting.Option}."));
        }

        AssertCurrent("src/Gateway/Server/Platform/Hosting/CommandLine.Help.cs", $$""""
            // Generated from GatewaySettings: {{Update}}
            namespace Quorate.Server.Platform.Hosting;

            public static partial class CommandLine
            {
                public const string Help = """
            {{string.Join('\n', lines.Select(line => line.Length == 0 ? "" : $"        {line}"))}}
                    """;
            }

            """");
    }

    private static IEnumerable<(string? Category, Setting Setting)> Declared() =>
        GatewaySettings.Fields.Select(each => (each.GetCustomAttribute<CategoryAttribute>()?.Category, (Setting)each.GetValue(null)!));

    private static string NameOf(Setting setting) => setting is MapSetting map ? map.Pattern : setting.Key;

    private static string? DefaultOf(Setting setting) => setting is NumberSetting { Preset: { } preset } number ? number.Unit.Format(preset) : setting.Default;

    private static string ValuesOf(Setting setting) => setting switch
    {
        NumberSetting number => number.Range,
        FlagSetting => "`true`, `false`",
        ShareSetting => "Above 0, at most 1",
        ListSetting { Separator: '\n' } => "List (lines)",
        ListSetting { Separator: ' ' } => "List (spaces)",
        ListSetting list => $"List (`{list.Separator}`)",
        _ => "",
    };

    private static string Summary(Setting setting)
    {
        var plain = Regex.Replace(setting.Meaning, @"\[([^\]]+)\]\([^)]+\)", "$1").Replace("`", "", StringComparison.Ordinal);
        var values = setting is NumberSetting or ListSetting ? $" {ValuesOf(setting).Replace("`", "", StringComparison.Ordinal)}." : "";
        var preset = setting.DefaultNote?.Replace("`", "", StringComparison.Ordinal) ?? DefaultOf(setting);
        var file = setting.IsSecret ? $" {setting.Key}File names a file with the value." : "";
        return $"{plain}{values}{file}{(preset is null ? "" : $" Default: {preset}")}";
    }

    private static IEnumerable<string> Entry(string name, string text) => Regex.Matches(text, $@"\S.{{0,{HelpWidth - KeyWidth - 3}}}(?=\s|$)")
        .Select((line, index) => $"  {(index == 0 ? name : ""),-KeyWidth}{line.Value}");
}
