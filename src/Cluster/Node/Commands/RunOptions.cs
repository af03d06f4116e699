using System.CommandLine;
using System.Net.Sockets;
using Quorate.Core.StateMachine.Formats;
using Quorate.Node.Transport;
using Command = System.CommandLine.Command;

namespace Quorate.Node.Commands;

/// <summary>What a node runs with.</summary>
internal sealed record RunSettings(NodeOptions Node, IReadOnlyDictionary<NodeId, EndPoint> Peers, LogLevel LogLevel, IPEndPoint? Probes);

/// <summary>The options of the node itself. All are read as text, so that every mistake gets a sentence of its own.</summary>
internal sealed class RunOptions
{
    public const string SecretVariable = "QUORATE_SECRET";

    private readonly Option<string> _id = Required("--id", "ID", "Name of this node in the cluster: 1 to 64 letters, digits, '.', '_' or '-'.");
    private readonly Option<string> _listen = Required("--listen", "HOST:PORT", "Where to listen for nodes and clients. Anything but loopback needs certificates or a secret. Port 0 to 65535; 0 takes a free one.");
    private readonly Option<string> _peers = Required("--peers", "ID=HOST:PORT,...", "All nodes of the cluster, this one included. They found a cluster when all of them are there and empty; where there is one already, an empty node joins it. Host names are looked up with each attempt to connect.");
    private readonly Option<string> _data = Required("--data", "DIR", "Directory for everything durable; created when it is missing. One node per directory.");
    private readonly Option<string> _region = Optional("--region", "NAME", "local", "Name of the region: 1 to 64 letters, digits, '.', '_' or '-'.");
    private readonly Option<string> _heartbeat = Optional("--heartbeat-ms", "MS", "50", "Time between two heartbeats of the leader, in milliseconds: 10 to 10000. The same on every node.");
    private readonly Option<string> _election = Optional("--election-ms", "MIN-MAX", "250-500", "Range of the election timeout, in milliseconds: at least four heartbeats, at most 60000. The same on every node.");
    private readonly Option<string> _quota = new("--quota-bytes")
    {
        HelpName = "BYTES",
        Description = "The replicated state that this node can hold: from 1048576. The smallest voter's is the quota of the cluster. Default: three tenths of the memory there is.",
    };

    private readonly Option<string> _format = new("--format")
    {
        HelpName = "VERSION",
        Description = $"Finishes an upgrade: the log's format is raised to this version, {FormatTable.Newest} at most, once all members understand it. There is no way back from it. Default: the format stays as it is; a new cluster has the newest.",
    };

    private readonly Option<string> _secretFile = new("--secret-file")
    {
        HelpName = "FILE",
        Description = $"File with the secret that nodes and gateways share, at least 8 characters; two lines are two secrets, while one takes the place of the other. Read again when it changes. Default: the environment variable {SecretVariable}, or none.",
    };

    private readonly Option<string> _tls = new("--tls")
    {
        HelpName = "DIR",
        Description = "Encrypts all connections. Directory with tls.crt, tls.key and ca.crt, as 'quorate-node certs' makes them; read again when they change. The same on every node. Default: none.",
    };

    private readonly Option<string> _probes = new("--probes")
    {
        HelpName = "HOST:PORT",
        Description = "Where to answer /healthz/live and /healthz/ready, in plain HTTP and to anybody. Default: nowhere.",
    };

    private readonly Option<bool> _join = new("--join") { Description = "Never found a cluster with the peers, only join one that exists. Not needed: an empty node finds out. Default: off." };
    private readonly Option<bool> _leaseReads = new("--lease-reads") { Description = "Serve reads from a lease of the leader instead of asking a quorum each time. Needs clocks that drift by less than a fifth; slows the replacement of a crashed leader to the election timeout. The same on every node. Default: off." };
    private readonly Option<string> _logLevel = Optional("--log-level", "LEVEL", "information", "Least level that is logged: trace, debug, information, warning, error, critical or none.");

    public void AddTo(Command command)
    {
        foreach (var option in (Option[])[_id, _listen, _peers, _data, _region, _heartbeat, _election, _quota, _format, _secretFile, _tls, _probes, _join, _leaseReads, _logLevel])
        {
            command.Add(option);
        }
    }

    /// <summary>Reads everything, adding a sentence for each mistake. The settings are of use only when there is none.</summary>
    public RunSettings Read(ParseResult parsed, List<string> errors)
    {
        var peers = Addresses.ParsePeers(Text(parsed, _peers) ?? "", errors);
        if (Text(parsed, _peers) is not null && peers.Count == 0)
        {
            errors.Add("--peers names no node");
        }

        var listen = ReadListen(_listen, Text(parsed, _listen), errors);
        var beyond = listen is not null && !IPAddress.IsLoopback(listen.Address);
        var (secret, tls) = (ReadSecret(Text(parsed, _secretFile), errors, out var hasSecret), ReadTls(Text(parsed, _tls), errors, out var hasTls));
        if (beyond && !hasSecret && !hasTls)
        {
            errors.Add($"--listen {listen} can be reached from other machines, which needs certificates or a secret: give --tls, --secret-file, set {SecretVariable}, or listen on 127.0.0.1");
        }

        var joins = parsed.GetResult(_join) is { Implicit: false };
        var election = ReadRange(Text(parsed, _election), errors);
        var options = new NodeOptions
        {
            Id = Text(parsed, _id) ?? peers.Keys.FirstOrDefault(new NodeId("unknown")).Value,
            Listen = listen ?? new IPEndPoint(IPAddress.Loopback, 0),
            Founders = joins ? [] : [.. peers.Keys.Select(peer => peer.Value)],
            DataDirectory = Text(parsed, _data) ?? ".",
            Region = Text(parsed, _region) ?? "",
            HeartbeatMs = (int?)ReadNumber(_heartbeat, Text(parsed, _heartbeat), Quantity.Milliseconds, int.MaxValue, "a duration such as 50ms", errors) ?? 50,
            ElectionTimeoutMinMs = election.Min,
            ElectionTimeoutMaxMs = election.Max,
            Secret = secret,
            Tls = tls,
            QuotaBytes = ReadNumber(_quota, Text(parsed, _quota), Quantity.Bytes, long.MaxValue, "a size such as 1GiB", errors),
            Format = (int?)ReadNumber(_format, Text(parsed, _format), Quantity.Count, int.MaxValue, "a number", errors),
            LeaseReads = parsed.GetResult(_leaseReads) is { Implicit: false },
        };
        errors.AddRange(options.Validate());
        return new RunSettings(options, peers, ReadLevel(Text(parsed, _logLevel), errors), ReadListen(_probes, Text(parsed, _probes), errors));
    }

    /// <summary>The command <c>lead</c>, which reaches the nodes with the options that they have themselves.</summary>
    public Command Lead()
    {
        var target = new Argument<string>("ID") { Description = "The node that is to lead." };
        var lead = new Command("lead", "Makes a node the leader, such as the one that is restarted last. Gives up after 30 seconds.") { target, _peers, _secretFile, _tls };
        lead.SetAction(parsed =>
        {
            var (id, peers, errors) = (parsed.GetRequiredValue(target), parsed.GetRequiredValue(_peers), new List<string>());
            if (Addresses.ParsePeers(peers, errors).Keys.All(peer => peer.Value != id))
            {
                errors.Add($"'{id}' is not among --peers");
            }

            var (secret, tls) = (ReadSecret(Text(parsed, _secretFile), errors, out _), ReadTls(Text(parsed, _tls), errors, out _));
            return errors.Count > 0
                ? NodeCommandLine.Complain(ExitCode.Configuration, errors)
                : LeadCommand.RunAsync(new NodeId(id), peers, new() { Secret = secret, Tls = tls }).GetAwaiter().GetResult();
        });
        return lead;
    }

    private static Option<string> Required(string name, string value, string description) =>
        new(name) { HelpName = value, Description = description, Required = true };

    private static Option<string> Optional(string name, string value, string preset, string description) =>
        new(name) { HelpName = value, Description = description, DefaultValueFactory = _ => preset };

    // The value of an option that the library has complained about must not be asked for.
    private static string? Text(ParseResult parsed, Option<string> option) =>
        parsed.GetResult(option) is { } result && !result.Errors.Any() && (result.Implicit || result.Tokens.Count == 1) ? parsed.GetValue(option) : null;

    private static IPEndPoint? ReadListen(Option option, string? text, List<string> errors)
    {
        if (text is null)
        {
            return null;
        }

        if (!Addresses.TryParse(text, lowestPort: 0, out var address))
        {
            errors.Add($"{option.Name}: '{text}' is not of the form host:port with a port from 0 to 65535");
            return null;
        }

        try
        {
            return Addresses.Resolve(address);
        }
        catch (SocketException e)
        {
            errors.Add($"{option.Name}: the host of '{text}' cannot be looked up: {e.Message}");
            return null;
        }
    }

    /// <param name="isGiven">Whether there is one, be it of use or not.</param>
    private static ClusterSecret? ReadSecret(string? file, List<string> errors, out bool isGiven)
    {
        var text = Environment.GetEnvironmentVariable(SecretVariable);
        isGiven = file is not null || !string.IsNullOrEmpty(text);
        try
        {
            return !isGiven ? null : file is null ? ClusterSecret.Of(text!) : ClusterSecret.FromFile(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            errors.Add($"{(file is null ? SecretVariable : "--secret-file")}: {e.Message}");
            return null;
        }
    }

    private static TlsFiles? ReadTls(string? directory, List<string> errors, out bool isGiven)
    {
        isGiven = directory is not null;
        try
        {
            return directory is null ? null : new TlsFiles(directory);
        }
        catch (TransportException e)
        {
            errors.Add($"--tls: {e.Message}");
            return null;
        }
    }

    private static (int Min, int Max) ReadRange(string? text, List<string> errors)
    {
        var preset = (Min: 250, Max: 500);
        if (text is null)
        {
            return preset;
        }

        if (Quantity.MillisecondRange(text) is { } range)
        {
            return range;
        }

        errors.Add($"--election-ms: '{text}' is not of the form min-max, such as 250-500 or 1s-2s");
        return preset;
    }

    private static long? ReadNumber(Option option, string? text, Func<string, long?> parse, long max, string expected, List<string> errors)
    {
        if (text is null)
        {
            return null;
        }

        if (parse(text) is { } number and >= 0 && number <= max)
        {
            return number;
        }

        errors.Add($"{option.Name}: '{text}' is not {expected}");
        return null;
    }

    private static LogLevel ReadLevel(string? text, List<string> errors)
    {
        if (text is null)
        {
            return LogLevel.Information;
        }

        if (Enum.TryParse<LogLevel>(text, ignoreCase: true, out var level) && !char.IsAsciiDigit(text[0]))
        {
            return level;
        }

        errors.Add($"--log-level: '{text}' is none of {string.Join(", ", Enum.GetNames<LogLevel>()).ToLowerInvariant()}");
        return LogLevel.Information;
    }
}
