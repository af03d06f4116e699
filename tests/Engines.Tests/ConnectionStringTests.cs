using Quorate.Logs.Connections;

namespace Quorate.Engines.Tests;

public sealed class ConnectionStringTests
{
    [Fact]
    public void Parse_AllParts_AreDecoded_AndTheTextHasNoSecret()
    {
        var parsed = ConnectionString.Parse("rediss://ops:p%40ss%2F@a.example,[::1]:7000/2?locks=lock:,a%2Cb&sentinelPassword=s");

        Assert.Equal(("ops", "p@ss/", "rediss://a.example:6379,[::1]:7000/2"), (parsed.User, parsed.Password, parsed.ToString()));
        Assert.Equal(["lock:", "a,b"], parsed.List("locks"));
    }

    [Theory]
    [InlineData("kafka://host?registry=https://registry.example/api", false)]
    [InlineData("kafka://host?registry=https://ops:p%26ss@registry.example&allow=tail", true)]
    [InlineData("kafka://host?registry=https%3A%2F%2Fops%3Apw%40registry.example", true)]
    public void Parse_RegistryWithCredentials_IsASecret(string text, bool isSecret)
    {
        var parsed = ConnectionString.Parse(text);

        Assert.Equal((isSecret, null, "kafka://host:9092"), (ConnectionString.HasSecret(text), parsed.User, parsed.ToString()));
    }

    [Theory]
    [InlineData("localhost:6379", "must be redis://")]
    [InlineData("redis://ops:12/secret@host", "percent-encoded")]
    [InlineData("redis://:secret@host:70000", "65535")]
    [InlineData("redis://host/first", "database")]
    [InlineData("kafka://host?plugin.library.paths=x", "'plugin.library.paths'")]
    [InlineData("kafka://a:secret@host?sasl=gssapi", "'sasl'")]
    [InlineData("kafka://host?registry=registry.example:8081", "'registry'")]
    [InlineData("kafka://host?registry=https://secret@registry.example", "user and a password")]
    [InlineData("kafka://host?registry=https://a:se/secret@registry.example", "percent-encoded")]
    [InlineData("kafka://host?registry=http://a:secret@registry.example&registryCa=/ca.crt", "https://")]
    [InlineData("kafka://host?registry=https://a:secret@registry.example&registryCa=/no/such/file", "'registryCa'")]
    [InlineData("kafka://a:secret@host?sasl=oauthbearer", "'tokenEndpoint'")]
    [InlineData("kafka://a:secret@host?sasl=oauthbearer&tokenEndpoint=file:///token", "'tokenEndpoint'")]
    [InlineData("kafka://a:secret@host?sasl=oauthbearer&tokenEndpoint=https://login.example&extensions=auth=x", "'extensions'")]
    [InlineData("kafka://a:secret@host?tokenEndpoint=https://login.example", "sasl=oauthbearer")]
    [InlineData("redis://host?registry=https://registry.example", "'registry'")]
    [InlineData("etcd://host?tls=yes", "'tls'")]
    [InlineData("etcd://host?ca=/no/such/file", "'ca'")]
    public void Parse_WhatIsWrong_IsNamed_WithoutThePassword(string text, string named)
    {
        var message = Assert.Throws<FormatException>(() => ConnectionString.Parse(text)).Message;

        Assert.Contains(named, message);
        Assert.DoesNotContain("secret", message);
    }
}
