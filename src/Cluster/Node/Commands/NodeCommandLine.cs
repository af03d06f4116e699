using System.CommandLine;
using System.CommandLine.Parsing;
using Quorate.Node.Storage;
using Quorate.Node.Transport;
using Command = System.CommandLine.Command;

namespace Quorate.Node.Commands;

/// <summary>
/// The command line of <c>quorate-node</c>: without a command it runs a node. Every error is one line on the standard error
/// stream, and all errors of the configuration are told at once.
/// </summary>
internal static class NodeCommandLine
{
    private static readonly RunOptions RunOptions = new();
    private static readonly Option<string> VerifyData = new("--data")
    {
        Description = "The node's data directory. It is not modified. Stop the node first for a reliable result.",
        HelpName = "DIR",
        Required = true,
    };

    private static readonly Option<bool> Survivor = new("--survivor")
    {
        Description = "Also exit with 2 if the log is empty. 'quorate-node refound' refuses such a log.",
    };

    private static readonly Option<string> RefoundData = new("--data")
    {
        Description = "The data directory of the surviving node with the most recent log.",
        HelpName = "DIR",
        Required = true,
    };

    private static readonly Option<string> RestoreFrom = new("--from")
    {
        Description = "The backup file, from 'quorate backup' or GET /api/v1/cluster/backup.",
        HelpName = "FILE",
        Required = true,
    };

    private static readonly Option<string> RestoreData = new("--data")
    {
        Description = "The data directory to restore into. It must be new or empty.",
        HelpName = "DIR",
        Required = true,
    };

    private static readonly Option<string> Reason = new("--reason")
    {
        Description = $"The reason, recorded with the user and the time in {LocalActs.FileName} in the data directory.", HelpName = "TEXT",
    };

    private static readonly Option<string> CertsOut = new("--out")
    {
        Description = "Output directory for the CA, with a subdirectory for each certificate. An existing CA in it is reused.",
        HelpName = "DIR",
        Required = true,
    };

    private static readonly Option<int> CertsDays = new("--days")
    {
        Description = "Validity of the certificates in days, 1 to 3650.", HelpName = "DAYS", DefaultValueFactory = _ => 365,
    };

    private static readonly (string Role, Option<string[]> Names)[] CertsFor =
    [
        (CertificateName.Node, Names("--nodes", "Comma-separated node ids, such as n1,n2,n3.")),
        (CertificateName.Gateway, Names("--gateways", "Comma-separated host names at which clients reach the gateways, such as console.example.org.")),
        (CertificateName.Region, Names("--regions", "Comma-separated regions that exchange changes, such as eu,us.")),
    ];

    public static int Run(string[] args)
    {
        var parsed = Root().Parse(args);
        var emptyPaths = parsed.CommandResult.Children.OfType<OptionResult>().Where(IsEmptyPath).ToList();
        if (emptyPaths.Count > 0)
        {
            return Complain(ExitCode.Configuration, emptyPaths.Select(path => $"{path.Option.Name} must not be empty"));
        }

        try
        {
            // Only without errors: the library would print the whole help on them.
            return parsed.Errors.Count == 0 ? parsed.Invoke(new InvocationConfiguration { EnableDefaultExceptionHandler = false }) : Refuse(parsed);
        }
        catch (Exception e) when (e is DataDirectoryException or TransportException)
        {
            return Complain(ExitCode.Configuration, e.Message);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException or InvalidDataException or System.Security.Cryptography.CryptographicException)
        {
            return Complain(ExitCode.Fault, e.Message);
        }
    }

    /// <summary>Prints a line for each error.</summary>
    public static int Complain(int exitCode, params IEnumerable<string> errors)
    {
        foreach (var error in errors)
        {
            Console.Error.WriteLine($"quorate-node: {error}");
        }

        return exitCode;
    }

    public static RootCommand Root()
    {
        var root = new RootCommand("Runs one node of a Quorate cluster. Exit codes: 0 success, 1 fault, 2 configuration error.");
        RunOptions.AddTo(root);
        root.SetAction(parsed =>
        {
            var errors = new List<string>();
            var settings = RunOptions.Read(parsed, errors);
            return errors.Count == 0 ? RunCommand.Run(settings) : Complain(ExitCode.Configuration, errors);
        });

        var verify = new Command(
            "verify", "Checks the log and snapshots in a data directory without changing them. Exit codes: 0 intact, 1 corrupt, 2 not a data directory.")
        {
            VerifyData,
            Survivor,
        };
        verify.SetAction(parsed =>
            VerifyCommand.Run(parsed.GetRequiredValue(VerifyData), Console.Out, parsed.GetValue(Survivor)));

        var restore = new Command(
            "restore",
            "Restores a backup into a data directory. One node starts with it and bootstraps a new cluster; the others start empty and join.")
        {
            RestoreFrom,
            RestoreData,
            Reason,
        };
        restore.SetAction(parsed => RestoreCommand.Run(parsed.GetRequiredValue(RestoreFrom), parsed.GetRequiredValue(RestoreData), Console.Out, parsed.GetValue(Reason)));
        var refound = new Command(
            "refound",
            "Forces a new cluster from the data of a surviving node, after a majority of voters lost their disks. Run it on one stopped node only.")
        {
            RefoundData,
            Reason,
        };
        refound.SetAction(parsed => RefoundCommand.Run(parsed.GetRequiredValue(RefoundData), Console.Out, parsed.GetValue(Reason)));
        var certs = new Command("certs", "Creates a CA, and certificates for --tls and for the gateway's TLS settings.") { CertsOut, CertsDays };
        Array.ForEach(CertsFor, each => certs.Add(each.Names));
        certs.SetAction(parsed => MakeCertificates(
            parsed.GetRequiredValue(CertsOut),
            parsed.GetValue(CertsDays),
            [.. CertsFor.SelectMany(each => (parsed.GetValue(each.Names) ?? []).SelectMany(names => names.Split(',')).Select(name => new CertificateName(each.Role, name.Trim())))]));
        var url = new Argument<string>("URL") { Description = "The health check URL, such as http://127.0.0.1:7080/healthz/ready." };
        var probe = new Command("probe", "Calls the health check of a node or gateway. Exit codes: 0 healthy, 1 unhealthy.") { url };
        probe.SetAction(parsed => Probes.AskAsync(parsed.GetRequiredValue(url)).GetAwaiter().GetResult());
        root.Add(probe);
        root.Add(RunOptions.Lead());
        root.Add(PreflightCommand.Create());
        root.Add(certs);
        root.Add(verify);
        root.Add(restore);
        root.Add(refound);
        return root;
    }

    private static Option<string[]> Names(string name, string description) => new(name) { Description = description, HelpName = "NAME,...", AllowMultipleArgumentsPerToken = true };

    /// <summary>An unset variable in a script gives an empty value, for which every file operation throws.</summary>
    private static bool IsEmptyPath(OptionResult result) =>
        result.Option.HelpName is "DIR" or "FILE" && result.Tokens.Any(token => token.Value.Length == 0);

    private static int MakeCertificates(string directory, int days, IReadOnlyList<CertificateName> names)
    {
        var errors = names.Where(name => !NodeOptions.IsName(name.Id, NodeId.MaxLength)).Select(name =>
            $"'{name.Id}' must be 1 to {NodeId.MaxLength} letters, digits, '.', '_' or '-'").ToList();
        errors.AddRange(names.CountBy(name => name.Id).Where(count => count.Value > 1).Select(count => $"'{count.Key}' is listed twice"));
        if (names.Count == 0)
        {
            errors.Add($"specify at least one of {string.Join(", ", CertsFor.Select(each => each.Names.Name))}");
        }

        if (days is < 1 or > 3650)
        {
            errors.Add($"--days must be 1 to 3650, but is {days}");
        }

        return errors.Count > 0 ? Complain(ExitCode.Configuration, errors) : CertsCommand.Run(directory, days, names, Console.Out);
    }

    private static int Refuse(ParseResult parsed)
    {
        var errors = parsed.Errors.Select(error => error.Message).ToList();
        if (parsed.CommandResult.Command is RootCommand)
        {
            RunOptions.Read(parsed, errors);
        }

        return Complain(ExitCode.Configuration, errors.Distinct());
    }
}
