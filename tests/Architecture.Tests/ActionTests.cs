using System.Text.RegularExpressions;

namespace Quorate.Architecture.Tests;

/// <summary>Safeguards derive from the declarations in SystemActions.cs, so that a new action cannot be missing from one.</summary>
public sealed partial class ActionTests
{
    private static readonly string[] Safeguards =
    [
        "src/Gateway/Server/", "src/Gateway/Backends/Adapters/", "src/Gateway/Backends/Systems/",
        "src/Gateway/Operations/Incidents/",
        "src/Shared/Contracts/Audit/", "src/Shared/Common/Actions/",
        "src/Dashboard/Components/Systems/", "src/Dashboard/Components/Pages/Incidents/", "src/Dashboard/Model/",
    ];

    [Fact]
    public void Safeguards_NameNoAction()
    {
        var actions = Constant().Matches(Repository.Read("src/Shared/Contracts/Systems/SystemActions.cs"));

        // Quorate's own operations also have names of one word, such as 'publish'.
        var literals = actions.Select(action => action.Groups["text"].Value).Where(text => text.Contains('-'));
        var constants = actions.Select(action => action.Groups["name"].Value);
        var mention = new Regex($"SystemActions(;|\\.({string.Join('|', constants)})\\b)|\"({string.Join('|', literals)})\"");

        Assert.InRange(actions.Count, 25, int.MaxValue);
        Assert.All(Safeguards, path => Assert.Contains(Repository.Files("src"), file => file.StartsWith(path, StringComparison.Ordinal)));
        Assert.Empty(
            from file in Repository.Files("src")
            where Safeguards.Any(path => file.StartsWith(path, StringComparison.Ordinal))
            from match in mention.Matches(Repository.Read(file))
            select $"{file} names {match.Value}");
    }

    [GeneratedRegex("public const string (?<name>\\w+) = \"(?<text>[a-z-]+)\"")]
    private static partial Regex Constant();
}
