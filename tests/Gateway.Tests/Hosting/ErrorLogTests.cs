using Microsoft.AspNetCore.SignalR;

namespace Quorate.Gateway.Tests.Hosting;

public sealed class ErrorLogTests
{
    [Fact]
    public void Exception_ThatATestInjects_IsOmitted_AlsoIfTheProductWrapsIt()
    {
        var injected = Record.Exception(Inject)!;

        Assert.True(ErrorLog.IsIntended(injected));
        Assert.True(ErrorLog.IsIntended(new InvalidOperationException("The round failed.", injected)));
        Assert.True(ErrorLog.IsIntended(new HubException("The topic is not known.")));

        static void Inject() => throw new IOException("The fake disk failed.");
    }

    [Fact]
    public void Exception_FromOtherCode_IsReported()
    {
        var unexpected = Record.Exception(() => File.ReadAllText($"missing-{Guid.NewGuid():N}"))!;

        Assert.False(ErrorLog.IsIntended(unexpected));
    }
}
