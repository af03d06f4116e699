using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Quorate.Server.Platform.Upgrades;

namespace Quorate.Server.Platform.Stored;

/// <summary>
/// The JSON of records, files and the archive. Problems and alerts have stored forms of their own. It also reads the
/// responses of other gateways, which can run the previous release.
/// </summary>
internal static class StoredJson
{
    public static readonly JsonSerializerOptions Lenient = new(ContractJson.Options)
    {
        Converters =
        {
            new StoredAs<HealthProblem, StoredProblem>(StoredProblem.Of, StoredReader.Read),
            new StoredAs<AlertView, StoredAlert>(StoredAlert.Of, StoredReader.Read),
            new StoredAs<ProblemCount, OldCount>(OldCount.Of, StoredReader.Read),
        },
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { OldViews.Convert } },
    };

    /// <summary>A record that lacks a required member fails here, and not later in the code that uses it.</summary>
    public static readonly JsonSerializerOptions Options = new(Lenient)
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { OldViews.Convert, RequireMembers } },
    };

    private static void RequireMembers(JsonTypeInfo type)
    {
        var required = type.Properties
            .Where(member => member is { AssociatedParameter.IsNullable: false, PropertyType.IsValueType: false, Get: not null })
            .ToList();
        if (required.Count > 0)
        {
            type.OnDeserialized += value => Require(required.Find(member => member.Get!(value) is null));
        }

        static void Require(JsonPropertyInfo? missing)
        {
            if (missing is not null)
            {
                throw new JsonException($"The member '{missing.Name}' is missing.");
            }
        }
    }

    private sealed class StoredAs<T, TStored>(Func<T, TStored> write, Func<TStored, T> read) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            read(JsonSerializer.Deserialize<TStored>(ref reader, options)!);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, write(value), options);
    }
}
