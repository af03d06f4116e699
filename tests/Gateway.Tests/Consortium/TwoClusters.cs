using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Tests.CliCommands;
using Quorate.Peers.Keys;
using Quorate.Server.Platform.Hosting;
using Quorate.Tendermint.Chain;
using Quorate.Tendermint.Founding;
using Quorate.Tendermint.Receipts;

namespace Quorate.Gateway.Tests.Consortium;

/// <summary>Two Byzantine clusters. Each has one member, so a motion passes when it is proposed.</summary>
public sealed class TwoClusters : LinuxFixture
{
    public End Trade { get; } = new();

    public End Port { get; } = new();

    public override Task InitializeAsync() => Task.WhenAll(Trade.StartAsync(), Port.StartAsync());

    public override Task DisposeAsync() => Task.WhenAll(Trade.StopAsync(), Port.StopAsync());

    /// <summary>Opens a link from Trade to Port. Both queues have the link's name, and only the source is created.</summary>
    public async Task OpenAsync(string name, long? timeoutMs = null, long? creditLimit = null)
    {
        await Trade.Client.PutQueueAsync(name, new QueueConfiguration());
        await Trade.PassAsync(new(OpenLink: new(name, Port.Genesis, SourceQueue: name, TimeoutMs: timeoutMs)));
        await Port.PassAsync(new(OpenLink: new(name, Trade.Genesis, TargetQueue: name, CreditLimit: creditLimit)));
    }

    /// <summary>Runs the real program against Trade. <c>$PEER</c> is the URL of Port.</summary>
    internal async Task<Shell.Outcome> RunAsync(string script)
    {
        using var shell = new Shell(Trade.Gateway);
        await File.WriteAllTextAsync(Path.Combine(shell.Home, "port.json"), Port.Genesis.GetRawText());
        return await shell.RunAsync($"export PEER={Port.Gateway.Address} QUORATE_PEER_TOKEN={Port.Gateway.Token}\n{script}");
    }

    public sealed class End
    {
        private HttpClient _http = null!;

        public ClusterFixture Gateway { get; private set; } = null!;

        public QuorateClient Client => new(_http, Gateway.Token);

        public JsonElement Genesis { get; private set; }

        public async Task PassAsync(MotionRequest motion) => Assert.Equal(MotionStatuses.Passed, (await Client.ProposeMotionAsync(motion)).Status);

        /// <summary>The token of a new account whose only grant is for one link.</summary>
        public async Task<string> TokenAsync(string link, string level = AccessLevels.Write)
        {
            var name = $"{link}-{level}";
            await Client.PutRoleAsync(name, [new(AccessAreas.Links, level, link)]);
            await Client.PutAccountAsync(name, [name]);
            return (await Client.IssueTokenAsync(name)).Token;
        }

        public QuorateClient As(string token) => new(_http, token);

        /// <summary>A real receipt, and one with another header of that height that the member's real key has signed.</summary>
        public async Task<(string Real, string Forked)> ForkAsync()
        {
            var written = await Client.PutKeyAsync("fork", JsonElement.Parse("1"));
            var real = Receipt.Decode(Convert.FromBase64String((await Client.GetReceiptAsync($"{written.Revision}")).Proof));
            using var key = PeerKey.Load(Path.Combine(Gateway.Service<ClusterOptions>().DataDirectory, "m1", "member.key"));
            var (header, signer) = (real.Result.Header.Header with { Records = Hash.Of("fork"u8) }, new KeySigner(key));
            var vote = new Vote(VoteKind.Precommit, header.Height, 0, header.ComputeHash(), signer.Key).Sign(header.Cluster, signer);
            var signed = new SignedHeader(header, new(vote.Kind, vote.Height, vote.Round, vote.Block, [new(vote.Signer, vote.Signature)]));
            return (real.ToJson(), (real with { Result = real.Result with { Header = signed } }).ToJson());
        }

        internal async Task StartAsync()
        {
            Gateway = await ClusterFixture.StartAsync("--Deployment:Mode=P2P", "--Cluster:Embedded:Nodes=1", "--Auth:Mode=Tokens");
            _http = Connect(Gateway.Address);
            Genesis = await Client.GetGenesisAsync();
        }

        internal Task StopAsync()
        {
            _http.Dispose();
            return Gateway.DisposeAsync();
        }

        private static HttpClient Connect(Uri address) => new() { BaseAddress = address };
    }
}
