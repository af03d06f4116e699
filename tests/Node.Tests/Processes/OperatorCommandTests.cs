using System.Security.Cryptography.X509Certificates;
using Quorate.Node.Tests.Access;

namespace Quorate.Node.Tests.Processes;

/// <summary>The commands of <c>quorate-node</c> that act on running nodes.</summary>
[Trait("Program", "Node")]
public sealed class OperatorCommandTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Node_is_made_the_leader_and_goes_on_alone_after_refound()
    {
        var probes = new Dictionary<string, int> { ["n1"] = FreePort.Next(), ["n2"] = FreePort.Next(), ["n3"] = FreePort.Next() };
        using var cluster = new ProcessCluster(id => ["--probes", $"127.0.0.1:{probes[id.Value]}"]);
        var peers = string.Join(',', cluster.Ids.Select(id => $"{id}={cluster.AddressOf(id)}"));
        await using var client = cluster.Client();
        await client.PutAsync("a", "kept");
        var survivor = client.Links.Except([client.AwaitLeader()]).First().Id;
        var ready = $"http://127.0.0.1:{probes[survivor.Value]}/healthz/ready";

        Assert.Equal($"{survivor} is the leader", Succeed("lead", survivor.Value, "--peers", peers));
        Eventually.True(() => client.Leader?.Link.Id == survivor, "the client sees the new leader");

        foreach (var id in cluster.Ids)
        {
            cluster[id].Kill();
        }

        Assert.Equal(1, NodeProcess.Run(out _, out _, "probe", ready));
        Succeed("refound", "--data", cluster.DataOf(survivor));
        cluster.Start(survivor);

        await using var later = cluster.Client();
        await later.PutAsync("b", "written without the others");
        Assert.Equal("kept", await later.GetAsync("a"));
        Eventually.True(() => NodeProcess.Run(out _, out _, "probe", ready) == 0, "the node is ready");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Preflight_passes_for_healthy_voters_and_names_a_changed_file()
    {
        using var files = new TempDirectory();
        using var cluster = new ProcessCluster(_ => []);
        await using var client = cluster.Client();
        await client.PutAsync("a", "written");
        var peers = string.Join(',', cluster.Ids.Select(id => $"{id}={cluster.AddressOf(id)}"));
        string[] preflight = ["preflight", "--id", "n1", "--peers", peers, "--listen", "127.0.0.1:0", "--data", "unused"];
        var file = Path.Combine(files.Path, "ca.crt");
        await File.WriteAllTextAsync(file, "rotated");

        Assert.Equal("the rollout keeps the quorum", Succeed(preflight));
        Assert.Equal(1, NodeProcess.Run(out _, out var errors, [.. preflight, $"--unchanged={file}={new string('0', 64)}"]));
        Assert.Contains("undo the change of ca.crt", errors);
    }

    [Fact]
    public void Certificate_of_one_node_is_signed_by_the_new_authority()
    {
        using var files = new TempDirectory();

        Succeed("certs", "--out", files.Path, "--nodes", "n1");

        using var authority = X509Certificate2.CreateFromPem(File.ReadAllText(files.Sub("ca.crt")));
        using var certificate = X509Certificate2.CreateFromPemFile(files.Sub("n1/tls.crt"), files.Sub("n1/tls.key"));
        Assert.Equal(authority.Subject, certificate.Issuer);
        Assert.InRange((certificate.NotAfter - DateTime.Now).TotalDays, 364, 366);
    }

    private static string Succeed(params string[] arguments)
    {
        Assert.True(NodeProcess.Run(out var output, out var errors, arguments) == 0, errors);
        return output;
    }
}
