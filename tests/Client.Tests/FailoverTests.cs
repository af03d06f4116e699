using System.IO.Pipelines;
using System.Net;
using System.Text.Json;

namespace Quorate.Client.Tests;

public sealed class FailoverTests
{
    public enum Fault
    {
        Lost,
        Late,
        CutAfterHeaders,
        StalledAfterHeaders,
        Overloaded,
        Frozen,
    }

    public static TheoryData<Fault> Faults => [.. Enum.GetValues<Fault>()];

    [Theory]
    [MemberData(nameof(Faults))]
    public async Task Write_ThatFails_GoesToTheNextGatewayWithTheSameKey(Fault fault)
    {
        var network = new FakeNetwork(fault);
        await network.Connect("a", "b").PutKeyAsync("k", JsonElement.Parse("1"));

        Assert.Equal(["a", "b"], network.Seen.Select(each => each.Host));
        Assert.NotNull(Assert.Single(network.Seen.Select(each => each.Key).Distinct()));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Patience_BeginsWithTheFirstFailure()
    {
        var network = new FakeNetwork(Fault.Late);
        await network.Connect("a").AcquireLockAsync("l", new("me"));

        Assert.Equal(2, network.Seen.Count);
    }

    [Fact]
    public async Task Timeout_IsReportedAsNoResponseInTime()
    {
        using var http = new HttpClient(new FailoverHandler([new Uri("http://a")])
        {
            InnerHandler = new FakeNetwork(Fault.Late),
            AnswerLimit = TimeSpan.FromMilliseconds(1),
            Patience = TimeSpan.Zero,
        });

        var error = await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync(new Uri("http://a/late")));

        Assert.EndsWith("The gateway did not respond in time.", error.Message, StringComparison.Ordinal);
        Assert.IsAssignableFrom<OperationCanceledException>(error.InnerException);
    }

    [Fact]
    public async Task ConnectTimeout_IsReportedAsSuch()
    {
        var sockets = new SocketsHttpHandler
        {
            ConnectTimeout = TimeSpan.FromMilliseconds(1),
            ConnectCallback = async (_, cancellation) => await new TaskCompletionSource<Stream>().Task.WaitAsync(cancellation),
            UseProxy = false,
        };
        var address = new Uri("http://127.0.0.1:1");
        using var http = new HttpClient(new FailoverHandler([address]) { InnerHandler = sockets, Patience = TimeSpan.Zero });

        var error = await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync(address));

        Assert.Contains("ConnectTimeout", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(-TimeSpan.TicksPerMillisecond)]
    [InlineData(long.MaxValue)]
    public async Task Limits_ThatAreInfinite_NeitherCancelNorGiveUp(long ticks)
    {
        var network = new FakeNetwork(Fault.Lost) { Latency = TimeSpan.FromMilliseconds(50) };
        var limit = TimeSpan.FromTicks(ticks);
        var handler = new FailoverHandler([new Uri("http://a")]) { InnerHandler = network, AnswerLimit = limit, Patience = limit };
        using var http = new HttpClient(handler) { BaseAddress = new("http://a") };

        await new QuorateClient(http).AcquireLockAsync("l", new("me", WaitMs: 2)).WaitAsync(Eventually.Deadline);

        Assert.Equal(2, network.Seen.Count);
    }

    [Fact]
    public async Task LongWait_StaysWithAGatewayThatLives_AndLeavesItWhenItFreezes()
    {
        var network = new FakeNetwork(Fault.Late);
        var waiting = network.Connect("a", "b").AcquireLockAsync("l", new("me", WaitMs: 600_000));
        await Eventually.HoldsAsync(() => Task.FromResult(network.Probes > 20));
        Assert.Single(network.Seen);

        network.Fault = Fault.Frozen;
        await waiting;

        Assert.Equal(["a", "b"], network.Seen.Select(each => each.Host));
    }

    /// <summary>Each attempt takes 25 seconds on the clock of the key. The ninth would succeed.</summary>
    [Theory]
    [InlineData(HttpStatusCode.ServiceUnavailable, ErrorCodes.NoQuorum, 3)]
    [InlineData(HttpStatusCode.TooManyRequests, ErrorCodes.Overloaded, 9)]
    public async Task Write_ThatMayHaveBeenApplied_IsRepeatedForOneMinuteOnly(
        HttpStatusCode status, string code, int attempts)
    {
        var gateway = new FakeBusyGateway(status, code);
        Uri[] gateways = [.. Enumerable.Repeat(new Uri("http://a"), 10)];
        using var http = new HttpClient(new FailoverHandler(gateways)
        {
            InnerHandler = gateway,
            Patience = Timeout.InfiniteTimeSpan,
            KeyClock = gateway.Clock,
        });

        using var response = await http.PostAsync(new Uri($"http://a{Routes.Sessions}"), content: null);

        Assert.Equal(attempts, gateway.Attempts);
    }

    [Fact]
    public async Task RetryAfter_BeyondThePatience_EndsTheRetries()
    {
        var gateway = new FakeBusyGateway(HttpStatusCode.TooManyRequests, ErrorCodes.Overloaded);
        using var http = new HttpClient(new FailoverHandler([new Uri("http://a")]) { InnerHandler = gateway });

        using var response = await http.PostAsync(new Uri($"http://a{Routes.Sessions}"), content: null);

        Assert.Equal((HttpStatusCode.TooManyRequests, 1), (response.StatusCode, gateway.Attempts));
    }

    [Fact]
    public async Task Act_ThatNoKeyMakesSafe_IsNotRepeated()
    {
        var network = new FakeNetwork(Fault.Lost);

        await Assert.ThrowsAsync<HttpRequestException>(() => network.Connect("a", "b").HoldElectionAsync());
        Assert.Single(network.Seen);
    }

    [Fact]
    public async Task Act_IsNotSentToAFrozenGateway()
    {
        var network = new FakeNetwork(Fault.Frozen);
        await network.Connect("a", "b").HoldElectionAsync();

        Assert.Equal("b", Assert.Single(network.Seen).Host);
    }

    [Fact]
    public void Writes_ThatAreRepeatedWithAKey_TakeOne() => Assert.Empty(
        from path in JsonElement.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "openapi.json"))).GetProperty("paths").EnumerateObject()
        from operation in path.Value.EnumerateObject()
        where Repetition.Of(new(HttpMethod.Parse(operation.Name), "http://a" + path.Name)).NeedsKey && !operation.Value.GetRawText().Contains(Headers.IdempotencyKey)
        select $"{operation.Name} {path.Name}");

    private sealed class FakeClock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }

    private sealed class FakeBusyGateway(HttpStatusCode status, string code) : HttpMessageHandler
    {
        public FakeClock Clock { get; } = new();

        public int Attempts { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Attempts++;
            Clock.Seconds += 25;
            return Task.FromResult(new HttpResponseMessage(Attempts < 9 ? status : HttpStatusCode.OK)
            {
                Content = new StringContent($$"""{"code": "{{code}}"}"""),
                Headers = { RetryAfter = new(TimeSpan.FromMinutes(2)) },
            });
        }
    }

    /// <summary>The first request, if it goes to a, meets the fault.</summary>
    private sealed class FakeNetwork(Fault fault) : HttpMessageHandler
    {
        public Fault Fault { get; set; } = fault;

        public TimeSpan Latency { get; init; }

        public int Probes { get; private set; }

        public List<(string Host, string? Key)> Seen { get; } = [];

        public QuorateClient Connect(params string[] hosts)
        {
            var limit = TimeSpan.FromSeconds(3);
            var handler = new FailoverHandler([.. hosts.Select(host => new Uri($"http://{host}"))]) { InnerHandler = this, AnswerLimit = limit, Patience = limit / 2, ProbeInterval = limit / 100 };
            return new(new HttpClient(handler) { BaseAddress = new("http://a") });
        }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.RequestUri!.AbsolutePath == Routes.Live)
            {
                Probes++;
                await ((Fault, request.RequestUri.Host) is (Fault.Frozen, "a") ? Task.Delay(Timeout.Infinite, cancellationToken) : Task.CompletedTask);
                return new();
            }

            Seen.Add((request.RequestUri.Host, request.Headers.TryGetValues(Headers.IdempotencyKey, out var keys) ? keys.Single() : null));
            if (Latency > TimeSpan.Zero)
            {
                await Task.Delay(Latency, cancellationToken);
            }

            var body = new Pipe();
            switch (Seen is [("a", _)] ? Fault : (Fault?)null)
            {
                case null:
                    return new() { Content = new StringContent("{}") };
                case Fault.Lost:
                    throw new HttpRequestException(HttpRequestError.ResponseEnded);
                case Fault.Overloaded:
                    return new(HttpStatusCode.TooManyRequests) { Content = new StringContent("""{"code": "overloaded"}""") };
                case Fault.Late or Fault.Frozen:
                    await Task.Delay(Timeout.Infinite, cancellationToken);
                    break;
                case Fault.CutAfterHeaders:
                    await body.Writer.CompleteAsync(new IOException());
                    break;
            }

            return new() { Content = new StreamContent(body.Reader.AsStream()) { Headers = { ContentType = new("application/json") } } };
        }
    }
}
