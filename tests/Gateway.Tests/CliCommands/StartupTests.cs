using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Quorate.Cli;
using Quorate.Client;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>The shortcuts that make a command start quickly give the same results as the general code.</summary>
public sealed class StartupTests
{
    private const int MaxDepth = 5;

    [Fact]
    public void Commands_AreListedUnderTheirNames() => Assert.All(CommandTree.Commands, each => Assert.Equal(each.Key, each.Value().Name));

    [Fact]
    public void CommandName_SkipsTheValueOfEveryGlobalOption() => Assert.All(
        CommandTree.Create().Options.Where(option => option.Arity.MinimumNumberOfValues > 0).SelectMany(option => option.Aliases.Append(option.Name)),
        name => Assert.Equal("kv", CommandName.In([name, "dev", "kv", "get", "dev"])));

    [Theory]
    [InlineData("kv get a", false)]
    [InlineData("--context dev -o json kv get a", false)]
    [InlineData("lock a -- ls --help", false)]
    [InlineData("kv get --help", true)]
    [InlineData("kv get -h", true)]
    [InlineData("kv get /?", true)]
    [InlineData("dev -?", true)]
    [InlineData("--version", true)]
    [InlineData("[suggest:2] kv", true)]
    [InlineData("kv get", true)]
    [InlineData("kv", true)]
    [InlineData("vk", true)]
    public void Parse_BuildsTheWholeTree_OnlyForHelpAndErrors(string line, bool isWhole) =>
        Assert.Equal(isWhole, CommandTree.Parse(line.Split(' ')).RootCommandResult.Command is RootCommand);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void RecordConverter_ReadsAndWritesEveryPlainRecord_AsTheClientDoes(bool withOptionalMembers)
    {
        var (general, resolver) = (ClientJson.Contract, new ReflectedRecords());
        var reflected = new JsonSerializerOptions(general) { TypeInfoResolver = JsonTypeInfoResolver.Combine(resolver, general.TypeInfoResolver) };
        var types = typeof(Routes).Assembly.GetExportedTypes().Append(typeof(Page<KeyView>))
            .Where(type => type is { IsAbstract: false, ContainsGenericParameters: false } && resolver.GetTypeInfo(type, reflected) is not null)
            .Where(type => general.TryGetTypeInfo(type, out _)).ToList();

        Assert.Empty(new[] { typeof(KeyView), typeof(Page<KeyView>), typeof(AcquireLockRequest), typeof(Problem), typeof(Topology) }.Except(types));
        Assert.All(types, type =>
        {
            var sample = SampleOf(type, withOptionalMembers, depth: 0)!;
            sample["addedByALaterRelease"] = new JsonArray(1, new JsonObject());
            var (expected, actual) = (sample.Deserialize(type, general), sample.Deserialize(type, reflected));
            Assert.Equal(JsonSerializer.Serialize(expected, type, general), JsonSerializer.Serialize(actual, type, general));
            Assert.Equal(JsonSerializer.Serialize(expected, type, general), JsonSerializer.Serialize(expected, type, reflected));
        });
    }

    [Theory]
    [InlineData("[]")]
    [InlineData("""{"items":{}}""")]
    [InlineData("""{"items":[{"revision":"1"}]}""")]
    [InlineData("""{"items":[{"revision":null}]}""")]
    [InlineData("""{"items":[{"modifiedAt":"yesterday"}]}""")]
    public void RecordConverter_RejectsAWrongType(string json) => Assert.Throws<JsonException>(
        () => JsonSerializer.Deserialize<Page<KeyView>>(json, new JsonSerializerOptions { TypeInfoResolver = new ReflectedRecords() }));

    [Fact]
    public void RecordWithAName_KeepsTheMetadataThatTheClientChecks() => Assert.All(
        [typeof(AddMemberRequest), typeof(AcquireLocksRequest), typeof(BatchRequest)], type => Assert.Null(new ReflectedRecords().GetTypeInfo(type, new())));

    private static JsonNode? SampleOf(Type declared, bool withOptionalMembers, int depth)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        var info = ClientJson.Contract.GetTypeInfo(type);
        return info.Kind switch
        {
            JsonTypeInfoKind.Enumerable => depth < MaxDepth ? new JsonArray(Part(info.ElementType!)) : new JsonArray(),
            JsonTypeInfoKind.Dictionary => new JsonObject { ["1"] = Part(info.ElementType!) },
            JsonTypeInfoKind.Object when type.IsAbstract || depth > 2 * MaxDepth => null,
            JsonTypeInfoKind.Object => new JsonObject(info.Properties
                .Where(member => member is { IsExtensionData: false, Get: not null })
                .Where(member => withOptionalMembers || member.AssociatedParameter is not { HasDefaultValue: true })
                .Select(member => KeyValuePair.Create(member.Name, !withOptionalMembers && member.IsGetNullable ? null : Part(member.PropertyType)))),
            _ => JsonNode.Parse(
                type == typeof(string) ? "\"é<\\\"\""
                : type == typeof(bool) ? "true"
                : type == typeof(DateTimeOffset) ? "\"2020-01-02T03:04:05.6+01:00\""
                : type == typeof(JsonElement) ? """{"a":[1.50,null]}"""
                : "7"),
        };

        JsonNode? Part(Type part) => SampleOf(part, withOptionalMembers, depth + 1);
    }
}
