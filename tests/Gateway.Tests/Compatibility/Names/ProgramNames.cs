using System.CommandLine;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Text.RegularExpressions;
using Quorate.Cli;
using Quorate.Node.Commands;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Compatibility.Names;

/// <summary>The command lines, environment variables and exit codes of the three programs, read from their assemblies.</summary>
internal static class ProgramNames
{
    private static readonly (string Program, Assembly Assembly)[] Programs =
        [.. GatewayAssemblies.All.Select(assembly => ("gateway", assembly)), ("quorate-node", typeof(ExitCode).Assembly), ("quorate", typeof(Exit).Assembly)];

    public static IEnumerable<string> Flags() =>
        [.. GatewayFlags(), .. Flags("quorate-node", NodeCommandLine.Root()), .. Flags("quorate", CommandTree.Create())];

    /// <summary>Includes those that a program sets for the commands that it runs.</summary>
    public static IEnumerable<string> Variables() =>
        from program in Programs
        from literal in Literals(program.Assembly)
        where Regex.IsMatch(literal, "^((QUORATE|OTEL|AWS)_[A-Z_]+|TRACEPARENT)$")
        select $"{program.Program} {literal}";

    public static IEnumerable<string> ExitCodes() =>
    [
        $"gateway {GatewayProcess.ConfigurationError} {nameof(GatewayProcess.ConfigurationError)}",
        .. typeof(ExitCode).GetFields().Select(code => $"quorate-node {code.GetRawConstantValue()} {code.Name}"),
        .. Enum.GetValues<Exit>().Select(code => $"quorate {code:D} {code}"),
    ];

    /// <summary><c>*</c> marks an option that every subcommand accepts too.</summary>
    private static IEnumerable<string> Flags(string path, Command command) =>
    [
        path,
        .. command.Arguments.Select((_, index) => $"{path} <argument {index + 1}>"),
        .. command.Options.SelectMany(option => option.Aliases.Append(option.Name).Select(name => option.Recursive ? $"{path} * {name}" : $"{path} {name}")),
        .. command.Subcommands.SelectMany(child => child.Aliases.Append(child.Name).SelectMany(name => Flags($"{path} {name}", child))),
    ];

    /// <summary>Offers the parser every literal that looks like a flag, and names the setting that each accepted flag sets.</summary>
    private static IEnumerable<string> GatewayFlags()
    {
        foreach (var flag in Literals(typeof(CommandLine).Assembly).Where(literal => Regex.IsMatch(literal, @"^--?[a-z?][\w-]*$")))
        {
            if (CommandLine.AsksForHelp([flag]))
            {
                yield return $"gateway {flag}";
            }
            else if (Record.Exception(() => CommandLine.Translate([$"{flag}=1"])) is null)
            {
                yield return $"gateway {flag} sets {CommandLine.Translate([$"{flag}=1"])[0].Split('=')[0].TrimStart('-')}";
            }
        }
    }

    /// <summary>The strings that the code of an assembly loads. A constant that nothing uses is not among them.</summary>
    private static List<string> Literals(Assembly assembly)
    {
        using var image = new PEReader(File.OpenRead(assembly.Location));
        var (metadata, literals) = (image.GetMetadataReader(), new List<string>());
        for (var handle = MetadataTokens.UserStringHandle(1); !handle.IsNil; handle = metadata.GetNextHandle(handle))
        {
            literals.Add(metadata.GetUserString(handle));
        }

        return literals;
    }
}
