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
    [InlineData("localhost:6379", "must be redis://")]
    [InlineData("redis://ops:12/secret@host", "percent-encoded")]
    [InlineData("redis://:secret@host:70000", "65535")]
    [InlineData("redis://host/first", "database")]
    [InlineData("kafka://host?plugin.library.paths=x", "'plugin.library.paths'")]
    [InlineData("kafka://a:secret@host?sasl=gssapi", "'sasl'")]
    [InlineData("etcd://host?tls=yes", "'tls'")]
    [InlineData("etcd://host?ca=/no/such/file", "'ca'")]
    public void Parse_WhatIsWrong_IsNamed_WithoutThePassword(string text, string named)
    {
        var message = Assert.Throws<FormatException>(() => ConnectionString.Parse(text)).Message;

        Assert.Contains(named, message);
        Assert.DoesNotContain("secret", message);
    }
}
