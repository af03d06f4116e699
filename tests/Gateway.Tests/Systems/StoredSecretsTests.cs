using Quorate.Gateway.Backends.Systems;

namespace Quorate.Gateway.Tests.Systems;

public sealed class StoredSecretsTests
{
    private const string Redis = "rediss://monitor:s3cret@a:6379,b:6379/1?locks=job%3A&master=main&sentinelPassword=s3cret2";
    private const string OAuth = "kafkas://id:s3cret@a:9092?sasl=oauthbearer&tokenEndpoint=https://login/token&extensions=pool=1";
    private const string Registry = "kafka://a:9092?registry=https://id:s3cret@schemas/v1&registryTokenEndpoint=https://login/token";
    private const string EncodedRegistry = "kafka://a:9092?registry=https%3A%2F%2Fid%3As3cret%2540%26%40schemas";
    private const string RegistryToken = "kafka://a:9092?registry=https://schemas:8081&registryToken=s3cret";

    [Theory]
    [InlineData(Redis, "rediss://monitor:***@a:6379,b:6379/1?locks=job%3A&master=main&sentinelPassword=***")]
    [InlineData(OAuth, "kafkas://id:***@a:9092?sasl=oauthbearer&tokenEndpoint=https://login/token&extensions=pool=1")]
    [InlineData(Registry, "kafka://a:9092?registry=https://id:***@schemas/v1&registryTokenEndpoint=https://login/token")]
    [InlineData(EncodedRegistry, "kafka://a:9092?registry=https%3A%2F%2Fid%3A***%40schemas")]
    [InlineData(RegistryToken, "kafka://a:9092?registry=https://schemas:8081&registryToken=***")]
    [InlineData("kafka://u:a&registry=b@a:9092?registry=http://u:p@r", "kafka://u:***@a:9092?registry=http://u:***@r")]
    [InlineData("redis://:s3cret@[::1]:6379", "redis://:***@[::1]:6379")]
    [InlineData("etcd://a:2379?locks=/a/,/b/", "etcd://a:2379?locks=/a/,/b/")]
    public void Mask_HidesOnlySecrets_AndAnUnchangedTextGetsThemBack(string stored, string masked)
    {
        Assert.Equal(masked, ConnectionText.MaskSecrets(stored));
        Assert.Equal(stored, StoredSecrets.Restore(masked, stored));
    }

    [Fact]
    public void Mask_HidesAPasswordThatIsNotEncoded() =>
        Assert.Equal("redis://u:***@a?allow=keys", ConnectionText.MaskSecrets("redis://u:p/a?s@s@a?allow=keys"));

    [Theory]
    [InlineData(Redis, "a:6379,b:6379", "B,a")]
    [InlineData(Redis, "/1?", "/2?allow=keys&payloads=none&")]
    [InlineData(Registry, "a:9092", "other:9092")]
    [InlineData(OAuth, "?", "?registry=https://other&")]
    public void Secret_IsKept_WhileItsDestinationStays(string stored, string before, string after) => Assert.Equal(
        stored.Replace(before, after), StoredSecrets.Restore(ConnectionText.MaskSecrets(stored).Replace(before, after), stored));

    [Theory]
    [InlineData(Redis, "b:6379", "other:6379")]
    [InlineData(Redis, "b:6379", "b:6380")]
    [InlineData(Redis, "b:6379", "b:6379,other")]
    [InlineData(Redis, "rediss", "redis")]
    [InlineData(Redis, "master=main", "master=other")]
    [InlineData(Redis, "&sentinelPassword=***", "")]
    [InlineData(Redis, "monitor:***@a:6379", "monitor:typed@other")]
    [InlineData("redis://u:s3cret@a:1?tls=true", "tls=true", "tls=true&tls=false")]
    [InlineData("redis://u:s3cret@a:1", "redis", "etcd")]
    [InlineData("kafka://u:s3cret@a?sasl=scram-sha-512", "scram-sha-512", "plain")]
    [InlineData(OAuth, "https://login", "https://other")]
    [InlineData(OAuth, "https://login", "http://login")]
    [InlineData(Registry, "@schemas", "@other")]
    [InlineData(Registry, "https://id", "http://id")]
    [InlineData(Registry, "https://login", "https://other")]
    [InlineData(Registry, "&registryTokenEndpoint=https://login/token", "")]
    [InlineData(EncodedRegistry, "schemas", "other")]
    [InlineData(RegistryToken, "schemas:8081", "schemas:8082")]
    [InlineData(RegistryToken, "registryToken=***", "registryToken=***&registry=https://other")]
    public void Secret_IsNotSentToAChangedDestination(string stored, string before, string after)
    {
        var edited = ConnectionText.MaskSecrets(stored).Replace(before, after);

        Assert.Contains("changed address", Assert.Throws<FormatException>(() => StoredSecrets.Restore(edited, stored)).Message);
    }

    [Theory]
    [InlineData("redis://:***@a", "")]
    [InlineData("redis://:***@a", "redis://a")]
    [InlineData("redis://a?sentinelPassword=***", "redis://:s3cret@a")]
    [InlineData("kafka://a?registry=https://u:***@r", "kafka://u:s3cret@a")]
    public void Mask_WithoutAStoredSecret_IsRejected(string edited, string stored) =>
        Assert.Contains("no such secret", Assert.Throws<FormatException>(() => StoredSecrets.Restore(edited, stored)).Message);
}
