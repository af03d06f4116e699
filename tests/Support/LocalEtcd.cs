namespace Quorate.Testing;

/// <summary>A real etcd of one or several members.</summary>
internal sealed class LocalEtcd(LocalServer[] members) : IAsyncDisposable
{
    /// <summary>Of the user that <see cref="EnableAuthAsync"/> creates, for a URL.</summary>
    public const string Credentials = "quorate:p%40ss@";

    /// <summary><c>QUORATE_TEST_ETCD</c> is the path of another etcd than the one on the <c>PATH</c>.</summary>
    private static readonly string Program = Environment.GetEnvironmentVariable("QUORATE_TEST_ETCD") is [_, ..] path
        ? path
        : "etcd";

    public LocalServer[] Members => members;

    public string Hosts => string.Join(',', members.Select(member => member.Address));

    public static async Task<LocalEtcd> StartAsync(int count = 1, params string[] options)
    {
        var peers = Array.ConvertAll(FreePort.Next(count), port => $"http://127.0.0.1:{port}");
        var etcd = new LocalEtcd([.. FreePort.Next(count).Select((port, i) => new LocalServer(Program, port,
        [
            $"--name=e{i + 1}", $"--listen-client-urls=http://127.0.0.1:{port}", $"--advertise-client-urls=http://127.0.0.1:{port}", $"--listen-peer-urls={peers[i]}",
            $"--initial-advertise-peer-urls={peers[i]}", $"--initial-cluster={string.Join(',', peers.Select((peer, n) => $"e{n + 1}={peer}"))}", "--election-timeout=500", "--bcrypt-cost=4", .. options,
        ]))]);
        await Task.WhenAll(etcd.Members.Select(member => member.StartAgainAsync()));
        await etcd.SayAsync("get ready");
        return etcd;
    }

    /// <summary>Runs etcdctl.</summary>
    public Task<string> SayAsync(string command) => LocalServer.RunAsync("etcdctl", [$"--endpoints={Hosts}", "--dial-timeout=30s", "--command-timeout=30s", .. command.Split(' ')]);

    /// <summary>Creates a user with exactly the permissions that a page of the manual lists for a purpose, and turns authentication on.</summary>
    public async Task EnableAuthAsync(string page, string purpose)
    {
        var grants = DocumentedPermissions.Of(page, purpose).Select(grant => $"role grant-permission quorate --prefix {grant}");
        string[] commands = ["user add root:r", "user add quorate:p@ss", "role add quorate", .. grants, "user grant-role quorate quorate", "auth enable"];
        foreach (var command in commands)
        {
            await SayAsync(command);
        }
    }

    /// <summary>Holds a lock or waits for it, as etcd's own clients do.</summary>
    /// <returns>The lease.</returns>
    public async Task<string> LockAsync(string name, string value = "")
    {
        var lease = (await SayAsync("lease grant 600")).Split(' ')[1].TrimStart('0');
        await SayAsync($"put --lease={lease} {name}/{lease} {value}");
        return lease;
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(members.Select(member => member.DisposeAsync().AsTask()));
}
