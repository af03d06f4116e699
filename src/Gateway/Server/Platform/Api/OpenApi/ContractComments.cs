using System.Reflection;
using System.Xml;
using System.Xml.Linq;
using System.Xml.XPath;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>The comments of an assembly as clients read them: members by their names in JSON, and words spelled out where the code names the class that has them.</summary>
internal sealed class ContractComments(string assembly)
{
    private static readonly Assembly Contracts = typeof(Problem).Assembly;

    private readonly XDocument _comments = Translate(XDocument.Load(Path.Combine(AppContext.BaseDirectory, assembly + ".xml"), LoadOptions.PreserveWhitespace));

    public XPathDocument ToXPath() => new(_comments.CreateReader(), XmlSpace.Preserve);

    /// <summary>The JSON that stands as the example in the type's comment; null when there is none.</summary>
    public string? ExampleOf(Type type) =>
        _comments.Descendants("member").FirstOrDefault(member => (string?)member.Attribute("name") == $"T:{type.FullName}")?.Element("example")?.Value;

    private static XDocument Translate(XDocument comments)
    {
        foreach (var element in comments.Descendants().Where(element => element.Name.LocalName is "see" or "paramref").ToArray())
        {
            var words = element.Attribute("cref") is { } reference ? WordsOf(reference.Value) : [JsonName((string)element.Attribute("name")!)];
            element.ReplaceWith(words.SelectMany((word, i) => i == 0 ? new object[] { Code(word) } : [", ", Code(word)]));
        }

        return comments;
    }

    /// <param name="reference">As the compiler writes it: <c>T:</c>, <c>P:</c>, <c>F:</c> or <c>M:</c>, and the full name.</param>
    private static IEnumerable<string> WordsOf(string reference)
    {
        var (kind, name) = (reference[0], reference[2..]);
        var last = name[(name.LastIndexOf('.') + 1)..];
        return kind switch
        {
            'T' when Contracts.GetType(name) is { IsAbstract: true, IsSealed: true } words => words.GetFields().Where(field => field.IsLiteral).Select(Text),
            'T' => [last],
            'F' when Contracts.GetType(name[..^(last.Length + 1)])?.GetField(last) is { IsLiteral: true } constant => [Text(constant)],
            _ => [JsonName(last)],
        };
    }

    private static string Text(FieldInfo constant) => Convert.ToString(constant.GetRawConstantValue(), CultureInfo.InvariantCulture)!;

    private static string JsonName(string name) => JsonNamingPolicy.CamelCase.ConvertName(name);

    private static XElement Code(string text) => new("c", text);
}
