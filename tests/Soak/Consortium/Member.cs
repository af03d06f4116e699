using Quorate.Byzantine.Storage;
using Quorate.Soak.Clients;
using Quorate.Soak.Processes;

namespace Quorate.Soak.Consortium;

/// <summary>A gateway process in Byzantine mode, with a key and a data directory that outlast its restarts.</summary>
internal sealed class Member : IDisposable
{
    /// <summary>The least that a gateway accepts. Members trim blocks early, so a member that was away may need a snapshot.</summary>
    public const int RetainedBytes = 1 << 20;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private readonly string _data;
    private ChildProcess? _process;

    public Member(string name, string directory)
    {
        (Name, _data) = (name, Path.Combine(directory, name));
        Key = MemberDirectory.Initialize(_data);
        Client = new KvClient(Address, RequestTimeout);
    }

    public string Name { get; }

    public string Key { get; }

    /// <summary>The address of the HTTP API.</summary>
    public Uri Address { get; } = new($"http://127.0.0.1:{FreePort.Next()}");

    /// <summary>For checks. It waits longer than the clients of the workload.</summary>
    public KvClient Client { get; }

    /// <summary>Null while the member is not running.</summary>
    public int? ProcessId => _process?.Id;

    /// <param name="bootstrap">The relay of another member; null for the first member.</param>
    public void Start(string genesisFile, Relay own, Relay? bootstrap) => _process = new ChildProcess(
        Name,
        Executables.Gateway,
        $"{_data}.log",
        line: null,
        environment: [],
        [
            "--urls", Address.GetLeftPart(UriPartial.Authority),
            "--data", _data,
            "--genesis", genesisFile,
            "--Deployment:Listen", $"127.0.0.1:{own.Target}",
            "--Deployment:Advertise", $"127.0.0.1:{own.Port}",
            .. bootstrap is null ? [] : (string[])["--bootstrap", $"127.0.0.1:{bootstrap.Port}"],
            "--Deployment:DiscoveryInterval", "1s",
            "--Consensus:RetainedBytes", $"{RetainedBytes}",
            "--Auth:Mode", "None",
            "--Logging:LogLevel:Default", "Information",
            "--Logging:LogLevel:Microsoft", "Warning",
        ]);

    /// <summary>Sends SIGKILL to all of them before it waits for any.</summary>
    public static void Kill(params IReadOnlyList<Member> members)
    {
        foreach (var member in members)
        {
            member.EnsureRuns();
        }

        HostCommand.Run("kill", ["-KILL", .. members.Select(member => $"{member._process!.Id}")]);
        foreach (var member in members)
        {
            member.Stop();
        }
    }

    public void Pause() => _process!.Pause();

    public void Resume()
    {
        if (_process is { IsPaused: true })
        {
            _process.Resume();
        }
    }

    /// <exception cref="SoakFailure">The process has ended by itself.</exception>
    public void EnsureRuns() => _process?.EnsureRuns();

    public void Dispose()
    {
        Stop();
        Client.Dispose();
    }

    private void Stop() => Interlocked.Exchange(ref _process, null)?.Dispose();
}
