using Quorate.Dashboard.Model;

namespace Quorate.Dashboard.Tests.Model;

public class SystemFormTests
{
    [Fact]
    public void Payloads_WithoutTheOption_NeedTheGrant_AndOpenIsWrittenOut()
    {
        var form = SystemForm.Of("redis://a");
        Assert.Equal(PayloadPolicies.Granted, form.Payloads);
        Assert.Equal("redis://a", form.ConnectionString);

        form.Payloads = PayloadPolicies.Open;

        Assert.Equal("redis://a?payloads=open", form.ConnectionString);
    }

    [Theory]
    [InlineData("redis://u:new@a", "redis://u:new@a?locks=x&dormant=7d&allow=publish&payloads=none")]
    [InlineData("redis://u:new@a?locks=y&dormant=off", "redis://u:new@a?locks=y&dormant=off&allow=publish&payloads=none")]
    public void PastedText_ChangesOnlyWhatItHas(string pasted, string expected)
    {
        var form = SystemForm.Of("redis://u:***@a?dormant=7d&locks=x&allow=publish&payloads=none");

        form.Text = "";
        form.Text = pasted;

        Assert.Equal(expected, form.ConnectionString);
    }

    [Theory]
    [InlineData("redis://a:1", "redis://:p%40%3A%2F%3F%25%20@a:1")]
    [InlineData("kafka://u@a:1,b:2", "kafka://u:p%40%3A%2F%3F%25%20@a:1,b:2")]
    [InlineData("kafka://u:***@a?registry=https://r:***@b", "kafka://u:p%40%3A%2F%3F%25%20@a?registry=https://r:***@b")]
    public void Password_IsEncoded_AndNeverEntersTheText(string stored, string expected)
    {
        var form = SystemForm.Of(stored);

        form.Password = "p@:/?% ";
        var merged = form.Merge(stored, stored);

        Assert.Equal(expected, merged.ConnectionString);
        Assert.DoesNotContain("p%40", merged.Text, StringComparison.Ordinal);
    }
}
