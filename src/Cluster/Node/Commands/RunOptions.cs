using System.CommandLine;
using System.Net.Sockets;
using Quorate.Common.Hosting;
using Quorate.Contracts;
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

    private readonly Option<string> _id = Required("--id", "ID", "The node's name in the cluster: 1 to 64 letters, digits, '.', '_' or '-'.");
    private readonly Option<string> _listen = Required(
        "--listen", "HOST:PORT", "The address for nodes and gateways. A non-loopback address requires certificates or a secret. Port 0 picks a free port.");
    private readonly Option<string> _peers = Required("--peers", "ID=HOST:PORT,...",
        "All nodes, including this one. They bootstrap a cluster when all are up and empty; otherwise an empty node joins the existing cluster. "
        + "Host names are resolved on each connection attempt.");
    private readonly Option<string> _data = Required("--data", "DIR", "The data directory, created if missing. Each node needs its own.");
    private readonly Option<string> _region = Optional("--region", "NAME", "local", "The region's name: 1 to 64 letters, digits, '.', '_' or '-'.");
    private readonly Option<string> _heartbeat = Optional(
        "--heartbeat-ms", "MS", "50", "The leader's heartbeat interval in milliseconds, 10 to 10000. Must be the same on all nodes.");
    private readonly Option<string> _election = Optional("--election-ms",
        "MIN-MAX", "250-500", "The election timeout range in milliseconds, from at least four heartbeats to at most 60000. Must be the same on all nodes.");
    private readonly Option<string> _quota = new("--quota-bytes")
    {
        HelpName = "BYTES",
        Description = "The size of replicated state that this node can hold, at least 1048576. The smallest value among the voters is the cluster's quota. "
            + "Default: 30% of memory.",
    };

    private readonly Option<string> _format = new("--format")
    {
        HelpName = "VERSION",
        Description = $"Holds the log format at this version ({FormatTable.Floor} to {FormatTable.Newest}), so that a downgrade stays possible. "
            + "Default: the format is raised as soon as all members and connected gateways support it.",
    };

    private readonly Option<string> _secretFile = new("--secret-file")
    {
        HelpName = "FILE",
        Description = $"File with the secret that nodes and gateways share, at least 8 characters. During a rotation, put both secrets on separate lines. "
            + $"Reloaded when it changes. Default: the environment variable {SecretVariable}, or none.",
    };

    private readonly Option<string> _tls = new("--tls")
    {
        HelpName = "DIR",
        Description = "Enables mTLS. A directory with tls.crt, tls.key and ca.crt, as created by 'quorate-node certs'. Reloaded when the files change. "
            + "Must be enabled on all nodes or none. Default: off.",
    };

    private readonly Option<string> _probes = new("--probes")
    {
        HelpName = "HOST:PORT",
        Description = "The address for /healthz/live and /healthz/ready, served over plain HTTP without authentication. Default: off.",
    };

    private readonly Option<bool> _join = new("--join")
    {
        Description = "Never bootstrap a new cluster; only join an existing one. An empty node normally detects this itself. Default: off.",
    };

    private readonly Option<bool> _leaseReads = new("--lease-reads")
    {
        Description = "Serves reads from the leader's lease, without a quorum round trip. Requires clock drift below 20%, "
            + "and a crashed leader is then replaced only after the election timeout. Must be the same on all nodes. Default: off.",
    };

    private readonly Option<string> _logLevel = Optional(
        "--log-level", "LEVEL", "information", "The minimum log level: trace, debug, information, warning, error, critical or none.");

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
            errors.Add("--peers must list at least one node");
        }

        var listen = ReadListen(_listen, Text(parsed, _listen), errors);
        var beyond = listen is not null && !IPAddress.IsLoopback(listen.Address);
        var (secret, tls) = (ReadSecret(Text(parsed, _secretFile), errors, out var hasSecret), ReadTls(Text(parsed, _tls), errors, out var hasTls));
        if (beyond && !hasSecret && !hasTls)
        {
            errors.Add($"--listen {listen} is reachable from other machines, which requires certificates or a secret: "
                + $"use --tls, --secret-file or {SecretVariable}, or listen on 127.0.0.1");
        }

        var joins = IsOn(parsed, _join);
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
            LeaseReads = IsOn(parsed, _leaseReads),
        };
        errors.AddRange(options.Validate());
        return new RunSettings(options, peers, ReadLevel(Text(parsed, _logLevel), errors), ReadListen(_probes, Text(parsed, _probes), errors));
    }

    /// <summary>The command <c>lead</c>, which reaches the nodes with the options that they have themselves.</summary>
    public Command Lead()
    {
        var target = new Argument<string>("ID") { Description = "The id of the new leader." };
        var lead = new Command(
            "lead", "Transfers leadership to a node, for example before a rolling restart. Times out after 30 seconds.") { target, _peers, _secretFile, _tls };
        lead.SetAction(parsed =>
        {
            var (id, peers, errors) = (parsed.GetRequiredValue(target), parsed.GetRequiredValue(_peers), new List<string>());
            if (Addresses.ParsePeers(peers, errors).Keys.All(peer => peer.Value != id))
            {
                errors.Add($"'{id}' is not listed in --peers");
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

    private static bool IsOn(ParseResult parsed, Option<bool> option) =>
        parsed.GetResult(option) is { } result && !result.Errors.Any() && parsed.GetValue(option);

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
            errors.Add($"{option.Name}: the host of '{text}' cannot be resolved: {e.Message}");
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

        if (Enum.GetNames<LogLevel>().Contains(text, StringComparer.OrdinalIgnoreCase))
        {
            return Enum.Parse<LogLevel>(text, ignoreCase: true);
        }

        errors.Add($"--log-level: '{text}' is not one of {string.Join(", ", Enum.GetNames<LogLevel>()).ToLowerInvariant()}");
        return LogLevel.Information;
    }
}
