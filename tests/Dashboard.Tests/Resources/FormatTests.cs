using Quorate.Dashboard.Resources;

namespace Quorate.Dashboard.Tests.Resources;

public class FormatTests
{
    [Theory]
    [InlineData("jobs/nightly run", "jobs/nightly run")]
    [InlineData("a\nb", "a⟨U+000A⟩b")]
    [InlineData("gpj\u202eexe", "gpj⟨U+202E⟩exe")]
    [InlineData("a\u200bb\u00a0c", "a⟨U+200B⟩b⟨U+00A0⟩c")]
    [InlineData("  a  b ", "␣␣a ␣b␣")]
    [InlineData(" ", "␣")]
    [InlineData("", "")]
    [InlineData("שלום 世界 😀", "שלום 世界 😀")]
    public void Name_ShowsWhatNobodySees(string name, string shown) => Assert.Equal(shown, Format.Name(name));

    [Theory]
    [InlineData(0L, "0")]
    [InlineData(999L, "999")]
    [InlineData(12480L, "12,480")]
    [InlineData(-1234567L, "−1,234,567")]
    [InlineData(null, "–")]
    public void Number_Whole_SeparatesThousands(long? value, string expected) =>
        Assert.Equal(Thin(expected), Format.Number(value));

    [Theory]
    [InlineData(8.66, "8.7")]
    [InlineData(12480.4, "12,480")]
    [InlineData(3.0, "3")]
    [InlineData(double.NaN, "–")]
    [InlineData(double.PositiveInfinity, "–")]
    public void Number_Fraction_ShowsNoMoreDigitsThanCount(double value, string expected) =>
        Assert.Equal(Thin(expected), Format.Number(value));

    [Theory]
    [InlineData(0.62, "0.62 ms")]
    [InlineData(8.7, "8.7 ms")]
    [InlineData(0.0, "0 ms")]
    [InlineData(192_000.0, "3 min 12 s")]
    [InlineData(null, "–")]
    public void Milliseconds_AnySize_CarryAUnit(double? value, string expected) =>
        Assert.Equal(Thin(expected), Format.Milliseconds(value));

    [Theory]
    [InlineData(0L, "0 B")]
    [InlineData(999L, "999 B")]
    [InlineData(1200L, "1.2 kB")]
    [InlineData(1_200_000_000L, "1.2 GB")]
    [InlineData(null, "–")]
    public void Bytes_AnySize_UseTheLargestUnit(long? value, string expected) =>
        Assert.Equal(Thin(expected), Format.Bytes(value));

    [Theory]
    [InlineData(0, "0 s")]
    [InlineData(0.0805, "80 ms")]
    [InlineData(59, "59 s")]
    [InlineData(60, "1 min")]
    [InlineData((19 * 60) + 37, "19 min")]
    [InlineData(1200 * 86_400, "1,200 d")]
    [InlineData(192, "3 min 12 s")]
    [InlineData(3600 + 59, "1 h")]
    [InlineData((26 * 3600) + 300, "1 d 2 h")]
    public void Duration_HasASecondPart_OnlyAfterASingleDigit(double seconds, string expected) =>
        Assert.Equal(Thin(expected), Format.Duration(TimeSpan.FromSeconds(seconds)));

    [Theory]
    [InlineData(Text.English, "19 min", "4.5 s", "8.7 ms")]
    [InlineData(Text.Chinese, "19 分钟", "4.5 秒", "8.7 毫秒")]
    public void Durations_UseTheUnitsOfTheLanguage(string language, string duration, string seconds, string milliseconds)
    {
        var text = new Text { Language = language };

        Assert.Equal(
            (Thin(duration), Thin(seconds), Thin(milliseconds)), (text.Duration(TimeSpan.FromSeconds(1177)), text.Seconds(4.5), text.Milliseconds(8.7)));
    }

    [Theory]
    [InlineData(0.3, "30%")]
    [InlineData(0.875, "87.5%")]
    [InlineData(double.NaN, "–")]
    [InlineData(null, "–")]
    public void Percent_HasNoSpace(double? share, string expected) => Assert.Equal(expected, Format.Percent(share));

    [Fact]
    public void Id_Large_HasNoSeparators() => Assert.Equal("12480", Format.Id(12480));

    private static string Thin(string text) => text.Replace(' ', Format.Space);
}
