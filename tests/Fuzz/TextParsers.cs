using System.Text;
using Quorate.Client;
using Quorate.Common.Hosting;
using Quorate.Common.Problems;
using Quorate.Contracts;
using Quorate.Gateway.Operations.Health;
using Quorate.Logs.Connections;
using Quorate.Node.Transport;

namespace Quorate.Fuzz;

/// <summary>The parsers of alert expressions, connection strings, addresses and saved text.</summary>
internal static class TextParsers
{
    public static Parser[] All =>
    [
        Of("alert-expression", ReadAlert, ["""quorate_queue_messages{queue="a\"b\u00e9\n", state="ready"} >= 1.5e3""", "quorate_node_up != -1"]),
        Of(
            "connection-string",
            ReadConnectionString,
            [
                "rediss://user:p%40ss@a:6379,[::1]/2?master=m&allow=x,y&locks=l", "kafka://u:p@a,b:9093/topic?sasl=plain&version=0.9.0.1&tls=true",
                "etcd://a.example:2379/prefix?unsafe=true&compact=false",
                "kafkas://id:s@a?sasl=oauthbearer&tokenEndpoint=https://b/token&scope=x,y&extensions=a=b&registry=https://u:p@c/d",
            ],
            typeof(FormatException)),
        Of("gateway-connection", text => QuorateConnection.Parse(text), ["https://a:5080, http://[::1]:5080/;token=abc"], typeof(FormatException)),
        Of("peer-addresses", text => Addresses.ParsePeers(text, []), ["n1=10.0.0.1:7000,n2=[::1]:7000,n3=node3.example:7000"]),
        new("text", "saved-text", input => _ = SavedText.Lines(new MemoryStream(input)).Count(), SavedSeeds, typeof(FormatException)),
    ];

    private static Parser Of(string name, Action<string> parse, string[] seeds, params Type[] errors) =>
        new("text", name, input => parse(Encoding.UTF8.GetString(input)), () => seeds.Select(Encoding.UTF8.GetBytes), errors);

    private static IEnumerable<byte[]> SavedSeeds() =>
        new[] { Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode, Encoding.UTF32 }.Select(each => each.GetBytes("\uFEFFé\r\n😀\nlast"));

    private static void ReadAlert(string text)
    {
        RuleBook.Of("rule", new WrittenRule("warning", "advice", Expression: text));
        if (Threshold.Parse(text)?.Series is { } series && SeriesSelector.Parse(series.Text)?.Text != series.Text)
        {
            throw new InvalidOperationException("A selector does not parse back from its own text.");
        }
    }

    /// <summary>Skips strings that name certificate files, because the parser would open whichever path a mutation produces.</summary>
    private static void ReadConnectionString(string text)
    {
        if (!text.Contains("ca=", StringComparison.OrdinalIgnoreCase) && !text.Contains("cert=", StringComparison.OrdinalIgnoreCase))
        {
            _ = ConnectionString.Parse(text).List("allow");
        }
    }
}
