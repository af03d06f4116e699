using System.Text;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Kv;

public sealed class ForeignKeyTests
{
    [EtcdFact]
    public async Task EtcdctlOutput_IsConverted_UnlessItIsIncomplete()
    {
        await using var etcd = await LocalEtcd.StartAsync(1);
        await Task.WhenAll(etcd.SayAsync("""put /app/é {"id":12345678901234567890}"""), etcd.SayAsync("put /app/empty "), etcd.SayAsync("put /app/host db"));
        await etcd.LockAsync("/app/leased");
        var (output, foreign) = (await etcd.SayAsync("get --prefix /app/ -w json"), new ForeignKeys());

        Assert.Equal("""/app/empty="" /app/host="db" /app/é={"id":12345678901234567890}""", Read(output, foreign));
        Assert.Equal(1, foreign.Leased);
        Assert.Equal([null, null, 5000L, null], KeyFile.Parse(output, new(leaseTtlMs: 5000)).Select(entry => entry.TtlMs));
        Assert.Empty(KeyFile.Parse(await etcd.SayAsync("get --prefix /none/ -w json")));
        Assert.All(
            [await etcd.SayAsync("get --prefix /app/ -w json --limit=2"), await etcd.SayAsync("get --prefix /app/ -w json --keys-only")],
            partial => Assert.Contains("without --limit", Assert.Throws<FormatException>(() => Read(partial)).Message));
    }

    [Theory]
    [InlineData("""{"header":{"revision":"2"},"kvs":[{"key":"YQ==","value":"MQ==","lease":"0"}],"count":"1"}""", "a=1")]
    [InlineData("""[{"key":"YQ==","mod_revision":2,"value":"MQ=="}]""", "a=1")]
    [InlineData("""[{"key":"a/","flags":0,"value":""},{"key":"a/b","flags":4,"value":"MQ=="}]""", """a/="" a/b=1""")]
    [InlineData("""[{"Key":"a","Flags":0,"Value":"MQ=="},{"Key":"b","Flags":0,"Value":null,"Session":"adf4"}]""", "a=1")]
    [InlineData("""{"header":{"title":1},"count":2}""", """header={"title":1} count=2""")]
    public void Format_IsRecognized(string file, string keys) => Assert.Equal(keys, Read(file));

    [Theory]
    [InlineData("1.10", ForeignKeys.Auto, "1.10")]
    [InlineData("1.10", ForeignKeys.AsString, "\"1.10\"")]
    [InlineData("007", ForeignKeys.Auto, "\"007\"")]
    [InlineData("5\n", ForeignKeys.Auto, "\"5\\n\"")]
    [InlineData("[ 1 ]\n", ForeignKeys.Auto, "[1]")]
    [InlineData("[section]", ForeignKeys.Auto, "\"[section]\"")]
    [InlineData("ÿ", ForeignKeys.AsBase64, "\"/w==\"")]
    public void Value_IsDecoded(string bytes, string mode, string json) =>
        Assert.Equal($"a={json}", Read($$"""[{"key":"a","flags":0,"value":"{{Convert.ToBase64String(Encoding.Latin1.GetBytes(bytes))}}"}]""", new(mode)));

    [Theory]
    [InlineData("""[{"key":"a","flags":0,"value":"/w=="}]""", "('a') has a binary value")]
    [InlineData("""[{"key":"a","flags":0,"value":"plain text!"}]""", "not base64")]
    [InlineData("""[{"key":"/w==","mod_revision":2,"value":""}]""", "key that is not UTF-8")]
    [InlineData("""{"header":{"revision":2},"count":3}""", "--count-only")]
    [InlineData("""{"action":"get","node":{"dir":true}}""", "etcd v2")]
    public void File_ThatCannotBeConverted_IsRejected(string file, string cause) =>
        Assert.Contains(cause, Assert.Throws<FormatException>(() => Read(file)).Message);

    private static string Read(string file, ForeignKeys? foreign = null) =>
        string.Join(' ', KeyFile.Parse(file, foreign).Select(entry => $"{entry.Key}={entry.Value.GetRawText()}"));
}
