using System.CommandLine;
using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.Extensions.Logging;
using Quorate.Gateway.Tests.Compatibility.Names;
using Quorate.Node.Commands;
using Quorate.Server.Platform.Api.Problems;
using static Quorate.Gateway.Tests.Reference.GeneratedFile;

namespace Quorate.Gateway.Tests.Reference;

/// <summary>Generates the lists of the manual that need no running gateway. <see cref="MetricsReference"/> needs one.</summary>
public sealed class GeneratedReferenceTests
{
    private const BindingFlags AnyStatic = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The meaning is the comment on the constant in <see cref="ErrorCodes"/>, or else the error's title.</summary>
    [Fact]
    public void Errors_AreCurrent()
    {
        var comments = XDocument.Load(Path.Combine(AppContext.BaseDirectory, "Quorate.Contracts.xml"), LoadOptions.PreserveWhitespace)
            .Descendants("member").ToLookup(member => (string?)member.Attribute("name"), member => member.Element("summary"));
        var meanings = typeof(ErrorCodes).GetFields().ToDictionary(
            field => (string)field.GetRawConstantValue()!, field => comments[$"F:{typeof(ErrorCodes).FullName}.{field.Name}"].SingleOrDefault());
        var rows = GatewayAssemblies.Types.SelectMany(type => type.GetFields(AnyStatic))
            .Where(field => field.FieldType == typeof(ProblemKind)).Select(field => (ProblemKind)field.GetValue(null)!).Distinct()
            .OrderBy(kind => kind.Status).ThenBy(kind => kind.Code, StringComparer.Ordinal)
            .Select(kind => new[]
            {
                $"`{kind.Code}`", $"{kind.Status}", meanings[kind.Code] is { } comment ? Markdown(comment) : $"{kind.Title}.",
                CodeList(kind.Members.Select(member => member.Name)),
            });

        AssertTables("docs/reference/errors.md", Section("Codes", ["Code", "Status", "Meaning", "Extra members"], rows));
    }

    [Fact]
    public void NodeOptions_AreCurrent()
    {
        var root = NodeCommandLine.Root();
        var subcommands = root.Subcommands.Select(command => $"\n### `{command.Name}`\n\n{Quote(command.Description)}\n\n{Parameters(command)}");

        AssertTables("docs/reference/node-options.md", $"\n## Options\n\n{Parameters(root)}\n## Subcommands\n{string.Concat(subcommands)}");
    }

    [Fact]
    public void LogEvents_AreCurrent()
    {
        var events = Directory.GetFiles(AppContext.BaseDirectory, "*.dll").Select(Path.GetFileNameWithoutExtension)
            .Where(name => name is "Quorate.Dashboard" or "Quorate.Engines" or "Quorate.Logs").Select(name => Assembly.Load(name!))
            .Concat(GatewayAssemblies.All)
            .Append(typeof(NodeCommandLine).Assembly)
            .Append(typeof(global::Quorate.Byzantine.ByzantineMember).Assembly)
            .SelectMany(assembly => assembly.GetTypes())
            .SelectMany(type => type.GetMethods(AnyStatic | BindingFlags.Instance))
            .SelectMany(method => method.GetCustomAttributes<LoggerMessageAttribute>().Select(log => (Name: log.EventName ?? method.Name, Log: log)))
            .OrderBy(each => each.Log.EventId).ToList();
        var rows = events.Select(each => new[] { $"{each.Log.EventId}", each.Name, $"{each.Log.Level}", each.Log.Message });

        Assert.Empty(events.GroupBy(each => each.Log.EventId, each => each.Name).Where(same => same.Count() > 1).Select(same => string.Join(" = ", same)));
        AssertTables("docs/reference/log-events.md", Section("Events", ["Id", "Name", "Level", "Message"], rows));
    }

    [Fact]
    public void DecisionIndex_IsCurrent()
    {
        var entries =
            from file in Directory.GetFiles(Path.Combine(NameList.Repository, "docs", "adr"), "*.md").Order(StringComparer.Ordinal)
            let heading = File.ReadLines(file).First().TrimStart('#', ' ').Split(' ', 2)
            select $"{heading[0]} [{heading[1]}](../adr/{Path.GetFileName(file)})\n";

        AssertTables("docs/internals/decisions.md", $"\n{string.Concat(entries)}");
    }

    /// <summary><see cref="PublicNamesTests"/> checks that the console has each of these ids.</summary>
    [Fact]
    public void TestIds_AreCurrent()
    {
        var rows = NameList.All.Select(line => line.Split(' ')).Where(words => words[0] == "testid").Select(words => words[1])
            .Order(StringComparer.Ordinal).GroupBy(id => id.Split('-')[0]).Select(ids => new[] { CodeList(ids) });

        AssertTables("docs/reference/ui-test-ids.md", Section("All ids", ["Ids with the same first word"], rows));
    }

    private static string Parameters(Command command) => Table(
        ["Parameter", "Meaning"],
        [
            .. command.Arguments.Select(argument => new[] { $"`{argument.Name.ToUpperInvariant()}`", $"Required. {Quote(argument.Description)}" }),
            .. command.Options.Where(option => IsListed(command, option)).Select(option => new[]
            {
                $"`{option.Name}{(option.HelpName is null ? "" : $" {option.HelpName}")}`",
                $"{(option.Required ? "Required. " : "")}{Quote(option.Description)}{DefaultOf(option)}",
            }),
        ]);

    /// <summary><c>preflight</c> accepts all options of the node, which the page already lists.</summary>
    private static bool IsListed(Command command, Option option) => option.Name is not ("--help" or "--version")
        && (command.Name != "preflight" || NodeCommandLine.Root().Options.All(own => own.Name != option.Name));

    private static string DefaultOf(Option option) => option.HasDefaultValue && option.GetDefaultValue() is (string or int) and var value
        ? $" Default: `{value}`."
        : "";

    /// <summary>Sets the flags, commands, paths and URLs of a help text as code.</summary>
    private static string Quote(string? help) =>
        Regex.Replace(help!, @"'([^' ]|quorate[^']*)'|(--[a-z-]+|http://\S*\w|(?<= )/\S*\w|\bQUORATE_\w+)", "`$1$2`");

    private static string Markdown(XElement comment) => Regex
        .Replace(string.Concat(comment.Nodes().Select(node => node is XElement code ? $"`{code.Value}`" : ((XText)node).Value)), @"\s+", " ")
        .Trim();
}
