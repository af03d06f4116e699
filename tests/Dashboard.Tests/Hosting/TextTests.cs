using System.Text.RegularExpressions;
using System.Xml.Linq;
using Quorate.Dashboard.Resources;

namespace Quorate.Dashboard.Tests.Hosting;

/// <summary>Every word the pages ask for exists, in both languages, with the same holes.</summary>
public partial class TextTests
{
    internal static readonly string Source = FindSource();
    private static readonly Dictionary<string, string> English = Read(isChinese: false);
    internal static readonly Dictionary<string, string> Chinese = Read(isChinese: true);

    [Fact]
    public void Languages_Keys_AreTheSame() => Assert.Equal(
        English.Keys.Where(key => !IsSaidByTheGateway(key)).Order(), Chinese.Keys.Where(key => !IsSaidByTheGateway(key) && !key.StartsWith("Mud.", StringComparison.Ordinal)).Order());

    [Fact]
    public void Problems_OfEachKind_HaveChineseWords() => Assert.Equal(
        typeof(ProblemKinds).GetFields().SelectMany(kind => (string[])[$"Problem.{kind.GetRawConstantValue()}", $"Advice.{kind.GetRawConstantValue()}"]).Order(),
        Chinese.Keys.Where(key => key.Split('.')[0] is "Problem" or "Advice").Order());

    [Fact]
    public void Problems_OfEachCause_HaveChineseWords() => Assert.All(typeof(SystemCauses).GetFields(), field =>
    {
        var (text, cause) = (new Text { Language = Text.Chinese }, (string)field.GetRawConstantValue()!);
        var advice = CauseAdvice.For(ProblemKinds.SystemDegraded, ProblemKindInfo.Of(ProblemKinds.SystemDegraded).Advice, cause);
        var problem = new HealthProblem(ProblemKinds.SystemDegraded, "", "cache", default, 1, "a", "English", advice)
        {
            Cause = cause,
        }.Completed();

        Assert.NotEqual(text.Of(problem with { Cause = null }), text.Of(problem));
        Assert.Equal((Chinese[$"SystemAdvice.{cause}"], advice), (text.AdviceOn(problem), new Text().AdviceOn(problem)));
    });

    [Theory]
    [InlineData(ProblemKinds.JobsFailed, null)]
    [InlineData(ProblemKinds.SystemDegraded, SystemCauses.Evictions)]
    [InlineData(ProblemKinds.Custom, null)]
    public void Advice_ThatAnOperatorWrote_IsNotReplacedByATranslation(string kind, string? cause)
    {
        var problem = new HealthProblem(kind, "", "cache", default, 1, null, "English", "Call {the} team.") { Cause = cause }.Completed();

        Assert.Equal("Call {the} team.", new Text { Language = Text.Chinese }.AdviceOn(problem));
    }

    [Fact]
    public void Refusals_OfEachCode_HaveChineseWords() => Assert.Equal(
        typeof(ErrorCodes).GetFields().Select(code => $"Refusal.{code.GetRawConstantValue()}").Order(), Chinese.Keys.Where(key => key.Split('.')[0] is "Refusal").Order());

    [Theory]
    [InlineData(Text.English, ErrorCodes.InvalidArgument, "Not {so}. (invalid_argument)")]
    [InlineData(Text.Chinese, ErrorCodes.InvalidArgument, "参数无效。详情：Not {so}. (invalid_argument)")]
    [InlineData(Text.Chinese, "newer", "Not {so}. (newer)")]
    public void Refusal_KeepsDetailAndCode(string language, string code, string expected) => Assert.Equal(expected, new Text { Language = language }.Refusal(code, "Not {so}."));

    [Fact]
    public void Events_OfEachTopic_HaveChineseWords()
    {
        var gateway = Directory.EnumerateFiles(Path.Combine(Source, "..", "Gateway"), "*.cs", SearchOption.AllDirectories).Select(File.ReadAllText);
        var topics = gateway.SelectMany(text => SystemTopic().Matches(text)).Select(match => match.Groups["topic"].Value).ToHashSet();

        Assert.True(topics.Count > 20);
        Assert.Equal([], topics.Select(topic => $"Event.{topic}").Except(Chinese.Keys));
        Assert.Equal([], topics.Select(topic => $"Kind.{topic.Split('.')[1]}").Except(English.Keys));
    }

    [Fact]
    public void Languages_Placeholders_AreTheSame() => Assert.All(English, entry =>
        Assert.Equal(Holes(entry.Value), Holes(Chinese[entry.Key])));

    [Fact]
    public void Pages_KeysAskedFor_Exist()
    {
        var asked = Sources().SelectMany(text => Asked().Matches(text)).Select(match => match.Groups["key"].Value).ToHashSet();
        var counted = Sources().SelectMany(text => Counted().Matches(text)).Select(match => match.Groups["key"].Value).ToHashSet();

        Assert.True(asked.Count > 100);
        Assert.Equal([], asked.Except(English.Keys));
        Assert.Equal([], counted.SelectMany<string, string>(key => [$"{key}.one", $"{key}.other"]).Except(English.Keys));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Languages_Keys_AreAllUsed()
    {
        var all = string.Concat(Sources());
        var unused = English.Keys.Where(key => !IsContractValue(key) && !Mentions(key).Any(mention => all.Contains(mention)));

        Assert.Equal([], unused);
    }

    [Fact]
    public void Indexer_UnknownKey_ShowsTheKey() => Assert.Equal("No.Such", new Text()["No.Such"]);

    [Fact]
    public void Problems_OfEachKind_HaveWordsOnTheirButton() => Assert.Equal(
        [], typeof(ProblemKinds).GetFields().Select(kind => $"Problems.Act.{Dashboard.Model.ProblemPlaces.PageOf((string)kind.GetRawConstantValue()!)[1..]}").Except(English.Keys));

    [Fact]
    public void Word_UnknownValue_IsShownAsItIs() => Assert.Equal("warlord", new Text().Word("Role", "warlord"));

    /// <summary>In English.</summary>
    private static bool IsSaidByTheGateway(string key) =>
        key.Split('.')[0] is "Operation" or "Metric" or "KeyFile" or "Problem" or "Advice" or "Event" or "Message" or "Refusal"
            or "SystemCause" or "SystemAdvice" or "Ending" or "RepairUnit" or "State";

    /// <summary>Read through <see cref="Text.Word"/>.</summary>
    private static bool IsContractValue(string key) => key.Split('.')[0] is "Role" or "Condition" or "Link" or "Mode" or "Cause" or "Member";

    /// <summary>A key stands in the source whole, without its plural's end, or up to a part that is filled in.</summary>
    private static IEnumerable<string> Mentions(string key)
    {
        yield return $"\"{key}\"";
        for (var dot = key.IndexOf('.'); dot > 0; dot = key.IndexOf('.', dot + 1))
        {
            yield return $"\"{key[..dot]}\"";
            yield return $"\"{key[..dot]}.{{";
        }
    }

    private static IEnumerable<string> Holes(string text) => Hole().Matches(text).Select(match => match.Value).Distinct().Order();

    private static IEnumerable<string> Sources() =>
        Directory.EnumerateFiles(Source, "*.*", SearchOption.AllDirectories)
            .Where(path => !path.Contains($"{Path.DirectorySeparatorChar}obj{Path.DirectorySeparatorChar}") && !path.Contains($"{Path.DirectorySeparatorChar}bin{Path.DirectorySeparatorChar}"))
            .Where(path => path.EndsWith(".razor") || path.EndsWith(".cs"))
            .Select(File.ReadAllText);

    private static Dictionary<string, string> Read(bool isChinese) =>
        Directory.EnumerateFiles(Path.Combine(Source, "Resources"), "*.resx").Where(path => path.EndsWith(".zh.resx", StringComparison.Ordinal) == isChinese)
            .SelectMany(path => XDocument.Load(path).Root!.Elements("data"))
            .ToDictionary(data => data.Attribute("name")!.Value, data => data.Element("value")!.Value);

    private static string FindSource()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!Directory.Exists(Path.Combine(folder.FullName, "src", "Dashboard")))
        {
            folder = folder.Parent ?? throw new DirectoryNotFoundException("The tests run outside the repository.");
        }

        return Path.Combine(folder.FullName, "src", "Dashboard");
    }

    [GeneratedRegex("\"(?<topic>system\\.[a-z.]+)\"")]
    private static partial Regex SystemTopic();

    [GeneratedRegex("""[Tt]ext\["(?<key>[A-Za-z.]+)"[\],]""")]
    private static partial Regex Asked();

    [GeneratedRegex("""[Tt]ext\.Count\("(?<key>[A-Za-z.]+)",""")]
    private static partial Regex Counted();

    [GeneratedRegex("""\{\d\}""")]
    private static partial Regex Hole();
}
