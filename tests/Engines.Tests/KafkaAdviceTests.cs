using Quorate.Logs.Connections;

namespace Quorate.Engines.Tests;

/// <summary>The reasons are shortened errors of librdkafka, recorded at the TLS listeners of Kafka 4.3.1.</summary>
public sealed class KafkaAdviceTests
{
    private const string Silent = "The broker closed the connection or did not respond.";

    [Theory]
    [InlineData("kafka://broker", null, Silent + " If it requires SASL, add user:password@. For TLS, use kafkas://.")]
    [InlineData("kafka://app:secret@broker", null, Silent + " For TLS, use kafkas://.")]
    [InlineData("kafkas://broker", "SSL handshake failed: Disconnected: SSL connection closed by peer", Silent + " If it requires SASL, add user:password@.")]
    [InlineData("kafkas://app:secret@broker", null, null)]
    [InlineData("kafka://app:secret@broker", "SASL authentication error: Authentication failed: Invalid username or password", null)]
    [InlineData("kafka://broker", "Connection refused", null)]
    public void Silence_SuggestsOnlyWhatTheConnectionStringLacks(string address, string? reason, string? advice) =>
        Assert.Equal(advice, KafkaAdvice.ForSilence(ConnectionString.Parse(address), reason));

    [Theory]
    [InlineData("SSL routines::certificate verify failed: broker certificate could not be verified, verify that ssl.ca.location is correctly", "Check 'ca'")]
    [InlineData("Receive failed: error:0A000412:SSL routines::ssl/tls alert bad certificate: SSL alert number 42", "Check 'cert' and 'key'")]
    public void ARejectedCertificate_NamesTheOptionOfTheConnectionString(string reason, string expected)
    {
        var advice = KafkaAdvice.ForCertificate(reason);

        Assert.Contains(expected, advice);
        Assert.DoesNotContain("ssl.ca.location", advice);
    }

    [Fact]
    public void AnotherError_GetsNoCertificateAdvice() => Assert.Null(KafkaAdvice.ForCertificate("Connection refused"));
}
