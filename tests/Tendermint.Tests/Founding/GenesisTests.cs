using System.Text.Json.Nodes;
using Quorate.Tendermint.Founding;

namespace Quorate.Tendermint.Tests.Founding;

public sealed class GenesisTests
{
    private static readonly string[] Keys = [.. Enumerable.Range(1, 4).Select(i => PeerIdText.Of(new PublicKey(Enumerable.Repeat((byte)i, 32).ToArray())))];

    private static readonly string Sample = $$"""
        {"name":"trade","createdAtMs":1700000000000,"members":[
          {"name":"beta","organization":"Bêta","key":"{{Keys[0]}}","weight":2,"gatewayKeys":["{{Keys[2]}}","{{Keys[3]}}"]},
          {"name":"alpha","organization":"Alpha","key":"{{Keys[1]}}"}],
         "policies":[{"area":"keys","prefix":"releases/","members":["beta","alpha"],"required":2},{"area":"keys","prefix":"a/","members":["beta"]}]}
        """;

    [Fact]
    public void Key_AsCid_IsTheSameKey()
    {
        var member = new GenesisMember("a", "org", "bafzaajaiaejcbv22taayfmikw7kux7wtzfsaooqo4fzphwvgems26aq2nd3qoui2");
        var usual = new Genesis("test", 1, [member]).Members[0].Key;

        Assert.StartsWith("12D3KooW", usual, StringComparison.Ordinal);
        Assert.Contains("repeats", Assert.Throws<FormatException>(() => new Genesis("test", 1, [member, new("b", "org", usual)])).Message);
    }

    [Fact]
    public void Hash_OfAFile_NeverChanges() =>
        Assert.Equal("ccdbbac83b25cfca6eae49393adc51f972e4d9df5a9c1105513b622f0ea5aaf9", Genesis.Parse(Sample).Hash.ToString());

    [Fact]
    public void Hash_IgnoresFormattingOrderAndDefaults()
    {
        var genesis = Genesis.Parse(Sample);
        string[] copies =
        [
            genesis.ToJson(), "\uFEFF" + genesis.ToJson().Replace("\n", "\r\n"), Reversed(JsonNode.Parse(Sample))!.ToJsonString(),
            Sample.Replace("1700000000000", "1.7e12").Replace("\"weight\":2", "\"weight\":2.0"),
            Sample.Replace("{\"name\":\"trade\"", "{\"format\":null,\"name\":\"trade\""),
        ];

        Assert.All(copies, copy => Assert.Equal(genesis.ToJson(), Genesis.Parse(copy).ToJson()));
        Assert.Equal(["alpha", "beta"], genesis.Validators.Members.Select(member => member.Name));
        Assert.Equal(genesis.Hash.ToString()[..32], genesis.State.ClusterId);

        static JsonNode? Reversed(JsonNode? node) => node switch
        {
            JsonObject fields => new JsonObject(fields.Reverse().Select(field => KeyValuePair.Create(field.Key, Reversed(field.Value)))),
            JsonArray items => new JsonArray([.. items.Reverse().Select(Reversed)]),
            _ => node?.DeepClone(),
        };
    }

    [Theory]
    [InlineData("trade", "trades")]
    [InlineData("1700000000000", "1700000000001")]
    [InlineData("\"leaseSlackMs\": 1000", "\"leaseSlackMs\": 1001")]
    [InlineData("268435456", "268435457")]
    [InlineData("\"alpha\"", "\"alfa\"")]
    [InlineData("Bêta", "Beta")]
    [InlineData("\"weight\": 2", "\"weight\": 3")]
    [InlineData("KEY0", "OTHER")]
    [InlineData("KEY3", "OTHER")]
    [InlineData("\"keys\"", "\"locks\"")]
    [InlineData("releases/", "release/")]
    [InlineData("\"required\": 2", "\"required\": 1")]
    public void AnyEdit_ChangesTheHash_AndIsReported(string before, string after)
    {
        var genesis = Genesis.Parse(Sample);
        var edited = genesis.ToJson().Replace(WithKeys(before), WithKeys(after));

        Assert.StartsWith("'hash' does not match", Assert.Throws<FormatException>(() => Genesis.Parse(edited)).Message);
        Assert.NotEqual(genesis.Hash, Genesis.Parse(edited.Replace($"\"{genesis.Hash}\"", "null")).Hash);
    }

    [Theory]
    [InlineData("\"name\":\"trade\",", "", "'name' is missing")]
    [InlineData("\"name\":\"trade\"", "\"name\":\"a\",\"name\":\"b\"", "'name' occurs twice")]
    [InlineData("\"name\":\"trade\"", "\"name\":\"a\",\"version\":2,\"stake\":1", "'version' must be 1")]
    [InlineData("\"name\":\"trade\"", "\"name\":\"a\",\"format\":4294967303", "'format' must be")]
    [InlineData("\"name\":\"trade\"", "\"name\":\"a\",\"quotaBytes\":256", "'quotaBytes' must be between")]
    [InlineData("\"name\":\"trade\"", "\"name\":\"a\",\"leaseSlackMs\":66536", "'leaseSlackMs' must be between")]
    [InlineData("1700000000000", "-1", "'createdAtMs' must be between")]
    [InlineData("\"weight\":2", "\"wieght\":2", "'members[0].wieght' is not a known field")]
    [InlineData("\"weight\":2", "\"weight\":\"2\"", "'members[0].weight' must be a whole number")]
    [InlineData("\"weight\":2", "\"weight\":2.5", "'members[0].weight' must be a whole number")]
    [InlineData("\"weight\":2", "\"weight\":0", "'members[0].weight' must be between")]
    [InlineData("\"name\":\"alpha\"", "\"name\":\"beta\"", "'members[1].name' repeats")]
    [InlineData("\"name\":\"alpha\"", "\"name\":\"al pha\"", "'members[1].name' must be")]
    [InlineData("Alpha", "\\ud800", "'members[1].organization' contains an escape")]
    [InlineData("Alpha", "\\u001b[2J", "'members[1].organization' must be")]
    [InlineData("KEY1", "12D3KooW", "'members[1].key' must be a peer id")]
    [InlineData("KEY1", "KEY2", "'members[1].key' repeats")]
    [InlineData("\"KEY3\"", "7", "'members[0].gatewayKeys[1]' must be a string")]
    [InlineData("[\"beta\"]", "\"beta\"", "'policies[1].members' must be an array")]
    [InlineData("[\"beta\"]", "[\"gamma\"]", "'policies[1].members' must list")]
    [InlineData("\"required\":2", "\"required\":3", "'policies[0].required' must be between 1 and 2")]
    [InlineData("\"keys\"", "\"kv\"", "'policies[0].area'")]
    [InlineData("\"a/\"", "\"releases/\"", "'policies[1]' repeats")]
    [InlineData(" \"policies\"", "// note\n\"policies\"", "Invalid JSON at line 4")]
    public void InvalidFile_NamesTheField(string before, string after, string message) =>
        Assert.StartsWith(message, Assert.Throws<FormatException>(() => Genesis.Parse(Sample.Replace(WithKeys(before), WithKeys(after)))).Message);

    /// <summary>The Ed25519 example of the libp2p specification "Peer Ids and Keys".</summary>
    [Fact]
    public void PeerId_IsThatOfLibp2p()
    {
        var key = new PublicKey(Convert.FromHexString("1ed1e8fae2c4a144b8be8fd4b47bf3d3b34b871c3cacf6010f0e42d474fce27e"));

        Assert.Equal("12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq", PeerIdText.Of(key));
        Assert.Equal(key, PeerIdText.KeyOf(PeerIdText.Of(key)));
        Assert.Null(PeerIdText.KeyOf("2" + PeerIdText.Of(key)[1..]));
        Assert.Null(PeerIdText.KeyOf(PeerIdText.Of(key)[..^1] + "0"));
    }

    private static string WithKeys(string text) =>
        Enumerable.Range(0, Keys.Length).Aggregate(text, (each, i) => each.Replace($"KEY{i}", Keys[i])).Replace("OTHER", PeerIdText.Of(default));
}
