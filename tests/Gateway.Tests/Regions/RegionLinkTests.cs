using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Core.Clocks;
using Quorate.Core.Regions;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Node.Commands;
using Quorate.Node.Replication.Regions;
using Quorate.Node.Transport;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Tests.Regions;

/// <summary>What passes between regions over real sockets, and what does not.</summary>
public sealed class RegionLinkTests : IAsyncLifetime
{
    private readonly MemoryRegion _eu = new("eu");
    private readonly RegionLinkGate _gate = new();
    private readonly RegionCoordinator _coordinator;
    private readonly List<RegionLinkListener> _listeners = [];
    private readonly List<IDisposable> _links = [];
    private readonly string _temp = Directory.CreateTempSubdirectory("quorate-regions").FullName;

    public RegionLinkTests() => _coordinator = new RegionCoordinator(_eu, _gate, TimeProvider.System);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _links.ForEach(link => link.Dispose());
        foreach (var listener in _listeners)
        {
            await listener.DisposeAsync();
        }

        _coordinator.Dispose();
        Directory.Delete(_temp, recursive: true);
    }

    [Fact]
    public async Task Push_AndPull_CarryChangesFromARegionToAnother()
    {
        var link = await LinkAsync();
        await link.HelloAsync(new HelloRequest("us", 1, 0), default);

        Assert.Equal(2, (await link.PushAsync(new PushRequest("us", 1, 0, [Change(1), Change(2)]), default)).Received);

        var part = Assert.Single((await link.PullAsync(Pull(waitMs: 0), default)).Origins);
        Assert.Equal([1L, 2], part.Changes.Select(change => change.Number));
        Assert.Equal("""{"n":1}"""u8.ToArray(), part.Changes[0].Version!.Value!.Value.ToArray());
    }

    [Fact]
    public async Task Hello_WhileStrangersHoldMoreConnectionsThanThereMayBe_IsAnswered()
    {
        var link = await LinkAsync();
        var strangers = Enumerable.Range(0, 100).Select(_ => new Socket(SocketType.Stream, ProtocolType.Tcp)).ToList();
        try
        {
            foreach (var stranger in strangers)
            {
                await stranger.ConnectAsync(IPAddress.Loopback, _listeners[0].Address.Port);
            }

            await link.HelloAsync(new HelloRequest("us", 1, 0), default);
        }
        finally
        {
            strangers.ForEach(stranger => stranger.Dispose());
        }
    }

    [Fact]
    public async Task Connection_OfARegion_GivesWayToNoStranger()
    {
        await LinkAsync(secret: null, listenerSecret: null);
        var connections = new List<Stream>();
        using var http = new HttpClient(new SocketsHttpHandler { PlaintextStreamFilter = Note })
        {
            BaseAddress = _listeners[0].Address,
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        await HelloAsync();
        var strangers = Enumerable.Range(0, 100).Select(_ => new Socket(SocketType.Stream, ProtocolType.Tcp)).ToList();
        try
        {
            strangers.ForEach(stranger => stranger.Connect(IPAddress.Loopback, http.BaseAddress.Port));
            await Eventually.HoldsAsync(() => strangers.Count(stranger => stranger.Poll(0, SelectMode.SelectRead)) > 30);

            await HelloAsync();
        }
        finally
        {
            strangers.ForEach(stranger => stranger.Dispose());
        }

        Assert.Single(connections);

        async Task HelloAsync() => (await http.PostAsync(RegionRoutes.Hello, new ByteArrayContent(RegionFrame.Seal(new HelloRequest("us", 1, 0))))).EnsureSuccessStatusCode();

        ValueTask<Stream> Note(SocketsHttpPlaintextStreamFilterContext context, CancellationToken cancel)
        {
            connections.Add(context.PlaintextStream);
            return new(context.PlaintextStream);
        }
    }

    [Fact]
    public async Task Pull_WithNothingToAnswer_WaitsForTheNextChange()
    {
        var link = await LinkAsync();
        await link.HelloAsync(new HelloRequest("us", 1, 0), default);
        var waiting = link.PullAsync(Pull(waitMs: 60_000), default);

        await link.PushAsync(new PushRequest("us", 1, 0, [Change(1)]), default);

        Assert.Single(Assert.Single((await waiting).Origins).Changes);
    }

    [Theory]
    [InlineData("other", "secret")]
    [InlineData(null, "secret")]
    [InlineData("secret", null)]
    public async Task Hello_WithoutTheSameSecret_IsRefusedByWhicheverEndHasOne(string? own, string? theirs)
    {
        var link = await LinkAsync(own, theirs);

        Assert.Equal(RefusalCodes.WrongSecret, await CodeOf(link.HelloAsync(new HelloRequest("us", 1, 0), default)));
    }

    [Fact]
    public async Task Hello_OverTlsWithACertificateOfTheSameAuthority_IsAnswered()
    {
        var link = await LinkAsync(tls: Tls("us", "ours"), listenerTls: Tls("eu", "ours"));

        Assert.Equal(0, (await link.HelloAsync(new HelloRequest("us", 1, 0), default)).Received);
        Assert.Equal(RefusalCodes.UnknownRegion, await CodeOf(link.HelloAsync(new HelloRequest("ap", 1, 0), default)));
    }

    [Fact]
    public async Task Hello_OverTlsWithACertificateOfAnotherAuthority_IsRefused()
    {
        var link = await LinkAsync(tls: Tls("us", "theirs"), listenerTls: Tls("eu", "ours"));

        Assert.Equal(RefusalCodes.Unavailable, await CodeOf(link.HelloAsync(new HelloRequest("us", 1, 0), default)));
    }

    [Fact]
    public async Task Hello_AfterBothEndsGotCertificatesOfAnIntermediateAuthority_IsAnsweredWithoutARestart()
    {
        var link = await LinkAsync(tls: Tls("us", "theirs"), listenerTls: Tls("eu", "ours"));
        Assert.False(await IsAnsweredAsync());

        var authority = new IntermediateAuthority(Path.Combine(_temp, "new"));
        foreach (var (region, before) in new[] { ("us", "theirs"), ("eu", "ours") })
        {
            Tls(region, "new");
            Array.ForEach(Directory.GetFiles(authority.Complete(region)), file => File.Copy(file, Path.Combine(_temp, before, region, Path.GetFileName(file)), overwrite: true));
        }

        await Eventually.HoldsAsync(IsAnsweredAsync);

        async Task<bool> IsAnsweredAsync() => await Record.ExceptionAsync(() => link.HelloAsync(new HelloRequest("us", 1, 0), default)) is null;
    }

    [Fact]
    public async Task Post_OfDamagedBytes_IsRefusedForItsChecksumAndTheListenerGoesOn()
    {
        var link = await LinkAsync();
        using var http = new HttpClient { DefaultRequestVersion = HttpVersion.Version20, DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact };
        var frame = RegionFrame.Seal(new HelloRequest("us", 1, 0));
        frame[^1] ^= 1;
        using var content = new ByteArrayContent(frame);

        using var response = await http.PostAsync(new Uri(_listeners[0].Address, RegionRoutes.Hello), content);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Equal(RefusalCodes.WrongChecksum, Assert.IsType<RefusedAnswer>(RegionFrame.Open(await response.Content.ReadAsByteArrayAsync())).Code);
        Assert.Equal(1, _listeners[0].Refused);
        await link.HelloAsync(new HelloRequest("us", 1, 0), default);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Connection_ThatShowsNoProof_EndsSoon()
    {
        await LinkAsync();
        using var stranger = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await stranger.ConnectAsync(IPAddress.Loopback, _listeners[0].Address.Port);
        await stranger.SendAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0"u8.ToArray());
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(30));

        try
        {
            // What the server says of itself comes first.
            while (await stranger.ReceiveAsync(new byte[1024], patience.Token) > 0)
            {
            }
        }
        catch (SocketException)
        {
            // A reset is an end too.
        }
    }

    [Fact]
    public async Task Post_OfAStranger_IsReadNoFurtherThanAShortMessage()
    {
        await LinkAsync();
        using var http = new HttpClient { DefaultRequestVersion = HttpVersion.Version20, DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact };
        using var content = new EndlessContent();

        using var response = await http.PostAsync(new Uri(_listeners[0].Address, RegionRoutes.Push), content);

        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, response.StatusCode);
        Assert.InRange(content.Sent, 0, 4 << 20);
    }

    [Fact]
    public async Task Push_OfALongMessage_IsTakenOnceTheConnectionHasBegunWithAShortOne()
    {
        var link = await LinkAsync();
        var push = new PushRequest("us", 1, 0, [Change(1, value: new byte[50_000])]);

        Assert.Equal(RefusalCodes.TooLarge, await CodeOf(link.PushAsync(push, default)));
        await link.HelloAsync(new HelloRequest("us", 1, 0), default);

        Assert.Equal(1, (await link.PushAsync(push, default)).Received);
    }

    [Fact]
    public async Task Push_WithAGapADuplicateOrAnUnknownRegion_IsAnsweredForWhatItIs()
    {
        var link = await LinkAsync();
        await link.HelloAsync(new HelloRequest("us", 1, 0), default);

        Assert.Equal(RefusalCodes.Gap, await CodeOf(link.PushAsync(new PushRequest("us", 1, 0, [Change(3)]), default)));
        Assert.Equal(1, (await link.PushAsync(new PushRequest("us", 1, 0, [Change(1)]), default)).Received);
        Assert.Equal(1, (await link.PushAsync(new PushRequest("us", 1, 0, [Change(1)]), default)).Received);
        Assert.Equal(RefusalCodes.UnknownRegion, await CodeOf(link.HelloAsync(new HelloRequest("mars", 1, 0), default)));
        Assert.Equal(1, _eu.Peek(state => state.Coordinator.Get("us")!.Duplicates));
    }

    [Fact]
    public async Task Push_OfWhatMayNotPass_SaysWhichAndWhyAndTakesTheRest()
    {
        var link = await LinkAsync();
        await link.HelloAsync(new HelloRequest("us", 1, 0), default);
        var future = HlcTimestamp.FromUnixMs(DateTimeOffset.UtcNow.AddMinutes(5).ToUnixTimeMilliseconds());

        var answer = await link.PushAsync(
            new PushRequest("us", 1, 0, [Change(1, at: future), Change(2, value: new byte[100_001]), Change(3, region: "mars"), Change(4)]), default);

        Assert.Equal(4, answer.Received);
        Assert.Equal(
            [RefusalCodes.ClockSkew, RefusalCodes.OversizedDocument, RefusalCodes.UnregisteredClock], answer.Refusals.Select(refusal => refusal.Code));
        Assert.Equal(4, Assert.Single(Assert.Single((await link.PullAsync(Pull(waitMs: 0), default)).Origins).Changes).Number);
    }

    [Fact]
    public async Task Pull_OverACutLink_IsRefusedAndBetweenTwoOthersWithheld()
    {
        var link = await LinkAsync();
        await link.HelloAsync(new HelloRequest("us", 1, 0), default);
        await link.PushAsync(new PushRequest("us", 1, 0, [Change(1)]), default);

        _gate.Set("us", "ap", cut: true);
        Assert.True((await link.PullAsync(Pull(waitMs: 0), default)).IsEmpty);
        var waiting = link.PullAsync(Pull(waitMs: 60_000), default);
        _gate.Set("us", "ap", cut: false);
        Assert.False((await waiting).IsEmpty);

        _gate.Set("ap", "eu", cut: true);
        Assert.Equal(RefusalCodes.Cut, await CodeOf(link.PullAsync(Pull(waitMs: 0), default)));
    }

    [Fact]
    public async Task Chunk_AskedForOverTheLink_IsAnsweredOnlyToWhoKnowsTheSecret()
    {
        var chunk = new Digest(1, 2, 3, 4);
        var link = await LinkAsync(chunks: new Chunks(chunk));

        Assert.Equal(new byte[] { 1, 2, 3 }, (await link.ChunkAsync(new ChunkRequest("us", chunk), default)).Data!.Value.ToArray());
        Assert.Null((await link.ChunkAsync(new ChunkRequest("us", new Digest(9, 9, 9, 9)), default)).Data);
        var stranger = await LinkAsync("other", chunks: new Chunks(chunk));
        Assert.Equal(RefusalCodes.WrongSecret, await CodeOf(stranger.ChunkAsync(new ChunkRequest("us", chunk), default)));
    }

    private async Task<HttpRegionLink> LinkAsync(string? secret = "secret", string? listenerSecret = "secret", TlsFiles? tls = null, TlsFiles? listenerTls = null, IRegionChunks? chunks = null)
    {
        var listener = await RegionLinkListener.StartAsync(
            new RegionListenerOptions(new IPEndPoint(IPAddress.Loopback, 0), listenerSecret, listenerTls), _coordinator, NullLoggerFactory.Instance, default, chunks);
        _listeners.Add(listener);
        var link = new HttpRegionLink(new HttpRegionLinkOptions { Coordinator = () => listener.Address, Secret = secret, Tls = tls });
        _links.Add(link);
        return link;
    }

    private static async Task<string> CodeOf(Task asked) => (await Assert.ThrowsAsync<RegionLinkException>(() => asked)).Code;

    private static PullRequest Pull(int waitMs) => new("ap", [], [new("us", 0)], 100, 1 << 20, waitMs);

    private static ChangeEvent Change(long number, HlcTimestamp? at = null, byte[]? value = null, string region = "us")
    {
        var time = at ?? HlcTimestamp.FromUnixMs(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        var version = new DocumentVersion(region, "1-a", 1, value ?? """{"n":1}"""u8.ToArray(), time, time, VectorClock.Of([new(region, 1)]));
        return new ChangeEvent("us", number, ChangeKind.Create, time, "c", ConflictStrategy.LastWriterWins, HlcTimestamp.Zero, $"k{number}", version);
    }

    private TlsFiles Tls(string region, string authority)
    {
        Assert.Equal(0, CertsCommand.Run(Path.Combine(_temp, authority), 1, [new CertificateName(CertificateName.Region, region)], TextWriter.Null));
        return new TlsFiles(Path.Combine(_temp, authority, region));
    }

    /// <summary>A body without a length that goes on for as long as it is taken.</summary>
    private sealed class EndlessContent : HttpContent
    {
        private long _sent;

        public long Sent => Interlocked.Read(ref _sent);

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            var part = new byte[64 << 10];
            while (Interlocked.Add(ref _sent, part.Length) < 100 << 20)
            {
                await stream.WriteAsync(part);
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }

    private sealed class Chunks(Digest chunk) : IRegionChunks
    {
        public Task<ChunkAnswer> ChunkAsync(ChunkRequest request, CancellationToken cancel) =>
            Task.FromResult(new ChunkAnswer(request.Chunk == chunk ? new byte[] { 1, 2, 3 } : (ReadOnlyMemory<byte>?)null));
    }
}
