using System.Net;
using Quorate.Dashboard.Hosting;

namespace Quorate.Dashboard.Tests.Hosting;

public sealed class CarriedReadsTests
{
    private int _sent;

    [Fact]
    public async Task Response_OfTheDocument_AnswersTheFirstRenderOnly()
    {
        var document = Recording();
        await SendAsync(document, HttpMethod.Get, "/a");
        var circuit = new CarriedReads(TimeProvider.System);
        circuit.Replay(document.Take(1000).Select(read => read.Decompress()));

        var first = SendAsync(circuit, HttpMethod.Get, "/a");
        Assert.True(first.IsCompletedSuccessfully);
        circuit.End();

        Assert.Equal("response 1", await first);
        Assert.Equal("response 2", await SendAsync(circuit, HttpMethod.Get, "/a"));
    }

    [Fact]
    public async Task Write_WhilePrerendering_IsNotSent()
    {
        await Assert.ThrowsAsync<OperationCanceledException>(() => SendAsync(Recording(), HttpMethod.Post, "/a"));

        Assert.Equal(0, _sent);
    }

    [Fact]
    public async Task Read_ThatHangs_IsCancelledAndNotCarried()
    {
        var document = Recording();
        using var request = new HttpRequestMessage(HttpMethod.Get, "http://gateway.test/a");
        var hanging = document.SendAsync(request, new TaskCompletionSource<HttpResponseMessage>().Task.WaitAsync, default);

        await Assert.ThrowsAsync<OperationCanceledException>(() => hanging);
        Assert.Empty(document.Take(1000));
    }

    [Fact]
    public async Task Responses_BeyondTheRoom_AreLeftToTheCircuit()
    {
        var document = Recording();
        await SendAsync(document, HttpMethod.Get, "/" + new string('x', 500));
        await SendAsync(document, HttpMethod.Get, "/a");

        Assert.Equal("/a", Assert.Single(document.Take(400)).Address);
    }

    private CarriedReads Recording()
    {
        var reads = new CarriedReads(TimeProvider.System);
        reads.Record(CancellationToken.None);
        return reads;
    }

    private async Task<string> SendAsync(CarriedReads reads, HttpMethod method, string path)
    {
        using var request = new HttpRequestMessage(method, "http://gateway.test" + path);
        using var response = await reads.SendAsync(request, _ => Task.FromResult(Answer()), default);
        return await response.Content.ReadAsStringAsync();
    }

    private HttpResponseMessage Answer()
    {
        _sent++;
        return new(HttpStatusCode.OK) { Content = new StringContent($"response {_sent}") };
    }
}
