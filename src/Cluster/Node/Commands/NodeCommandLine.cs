using System.CommandLine;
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
        Description = "Data directory of a node. Nothing in it is changed; best used while the node is stopped.",
        HelpName = "DIR",
        Required = true,
    };

    private static readonly Option<string> RefoundData = new("--data")
    {
        Description = "Data directory of the node that has the most.",
        HelpName = "DIR",
        Required = true,
    };

    private static readonly Option<string> RestoreFrom = new("--from")
    {
        Description = "The backup: a snapshot file, as GET /api/v1/cluster/backup streams it.",
        HelpName = "FILE",
        Required = true,
    };

    private static readonly Option<string> RestoreData = new("--data")
    {
        Description = "Data directory to restore into: new or empty.",
        HelpName = "DIR",
        Required = true,
    };

    private static readonly Option<string> Reason = new("--reason") { Description = $"Why. It is kept in {LocalActs.FileName} of the data directory, with who and when.", HelpName = "TEXT" };

    private static readonly Option<string> CertsOut = new("--out")
    {
        Description = "Directory for the authority, and one below it for each certificate. An authority that is there is used again.",
        HelpName = "DIR",
        Required = true,
    };

    private static readonly Option<int> CertsDays = new("--days") { Description = "How long they are valid.", HelpName = "DAYS", DefaultValueFactory = _ => 365 };

    private static readonly (string Role, Option<string[]> Names)[] CertsFor =
    [
        (CertificateName.Node, Names("--nodes", "Ids of nodes, such as n1,n2,n3.")),
        (CertificateName.Gateway, Names("--gateways", "Hosts at which browsers and programs reach gateways, such as console.example.org.")),
        (CertificateName.Region, Names("--regions", "Regions that exchange changes, such as eu,us.")),
    ];

    public static int Run(string[] args)
    {
        var parsed = Root().Parse(args);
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
        var root = new RootCommand("Runs one node of a Quorate cluster. Exit codes: 0 all well, 1 a fault, 2 a configuration error.");
        RunOptions.AddTo(root);
        root.SetAction(parsed =>
        {
            var errors = new List<string>();
            var settings = RunOptions.Read(parsed, errors);
            return errors.Count == 0 ? RunCommand.Run(settings) : Complain(ExitCode.Configuration, errors);
        });

        var verify = new Command("verify", "Checks log and snapshots of a data directory without changing anything. Exit codes: 0 undamaged, 1 damaged, 2 not a data directory.")
        {
            VerifyData,
        };
        verify.SetAction(parsed => VerifyCommand.Run(parsed.GetRequiredValue(VerifyData), Console.Out));

        var restore = new Command(
            "restore",
            "Prepares a data directory from a backup. One node is started with it and founds a new cluster; the others start empty and join.")
        {
            RestoreFrom,
            RestoreData,
            Reason,
        };
        restore.SetAction(parsed => RestoreCommand.Run(parsed.GetRequiredValue(RestoreFrom), parsed.GetRequiredValue(RestoreData), Console.Out, parsed.GetValue(Reason)));
        var refound = new Command(
            "refound",
            "For a cluster that lost a majority of its voters' disks: founds a new one from the data directory of a node that is left. Run it on one node only, while it is stopped.")
        {
            RefoundData,
            Reason,
        };
        refound.SetAction(parsed => RefoundCommand.Run(parsed.GetRequiredValue(RefoundData), Console.Out, parsed.GetValue(Reason)));
        var certs = new Command("certs", "Makes certificates for --tls and for the gateway's settings, and an authority that signs them.") { CertsOut, CertsDays };
        Array.ForEach(CertsFor, each => certs.Add(each.Names));
        certs.SetAction(parsed => MakeCertificates(
            parsed.GetRequiredValue(CertsOut),
            parsed.GetValue(CertsDays),
            [.. CertsFor.SelectMany(each => (parsed.GetValue(each.Names) ?? []).SelectMany(names => names.Split(',')).Select(name => new CertificateName(each.Role, name.Trim())))]));
        var url = new Argument<string>("URL") { Description = "Such as http://127.0.0.1:7080/healthz/ready." };
        var probe = new Command("probe", "Asks a node or a gateway for its health. Exit codes: 0 well, 1 not.") { url };
        probe.SetAction(parsed => Probes.AskAsync(parsed.GetRequiredValue(url)).GetAwaiter().GetResult());
        root.Add(probe);
        root.Add(RunOptions.Lead());
        root.Add(certs);
        root.Add(verify);
        root.Add(restore);
        root.Add(refound);
        return root;
    }

    private static Option<string[]> Names(string name, string description) => new(name) { Description = description, HelpName = "NAME,...", AllowMultipleArgumentsPerToken = true };

    private static int MakeCertificates(string directory, int days, IReadOnlyList<CertificateName> names)
    {
        var errors = names.Where(name => !NodeOptions.IsName(name.Id, NodeId.MaxLength)).Select(name => $"'{name.Id}' is not 1 to {NodeId.MaxLength} letters, digits, '.', '_' or '-'").ToList();
        errors.AddRange(names.CountBy(name => name.Id).Where(count => count.Value > 1).Select(count => $"'{count.Key}' is named twice"));
        if (names.Count == 0)
        {
            errors.Add($"name somebody: {string.Join(", ", CertsFor.Select(each => each.Names.Name))}");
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
