using Quorate.Server.Platform;

namespace Quorate.Gateway.Tests.Api;

public sealed class NameSimilarityTests
{
    private static readonly string[] Known =
    [
        "id", "op", "to", "name", "mode", "take", "rev", "delta", "prefix", "compare", "forMs", "ttlMs", "visibilityMs", "dedupId", "fencingToken",
        "maxDeliveries",
    ];

    [Theory]
    [InlineData("TTLMS", "ttlMs")]
    [InlineData("fencing_token", "fencingToken")]
    [InlineData("max-deliveries", "maxDeliveries")]
    [InlineData("prefixes", "prefix")]
    [InlineData("maxDelivery", "maxDeliveries")]
    [InlineData("mdoe", "mode")]
    [InlineData("cmpare", "compare")]
    [InlineData("konpare", "compare")]
    [InlineData("visiblity", "visibilityMs")]
    [InlineData("keyPrefix", "prefix")]
    public void Closest_OfANearMiss_IsTheIntendedName(string name, string expected) => Assert.Equal(expected, NameSimilarity.Closest(name, Known));

    [Theory]
    [InlineData("")]
    [InlineData("_")]
    [InlineData("ts")]
    [InlineData("foo")]
    [InlineData("meta")]
    [InlineData("trace")]
    [InlineData("traceId")]
    [InlineData("hostName")]
    [InlineData("comment")]
    [InlineData("options")]
    [InlineData("名前")]
    public void Closest_OfAnUnrelatedName_IsNull(string name) => Assert.Null(NameSimilarity.Closest(name, Known));

    [Theory]
    [InlineData("po", "op")]
    [InlineData("ttl", "ttlMs")]
    [InlineData("ttlSeconds", "ttlMs")]
    [InlineData("revision", "rev")]
    [InlineData("visibilityTimeout", "visibilityMs")]
    public void Closest_WithALooseLimit_FindsOtherFormsToo(string name, string expected) =>
        Assert.Equal(expected, NameSimilarity.Closest(name, Known, NameSimilarity.Loose));

    [Fact]
    public void Closest_OfAVeryLongName_IsNull() => Assert.Null(NameSimilarity.Closest("prefix" + new string('x', 100_000), Known));

    [Fact]
    public void Closest_PrefersTheSmallerDifference() => Assert.Equal("QuotaBytes", NameSimilarity.Closest("QuotaByte", ["Quota", "QuotaBytes"]));
}
