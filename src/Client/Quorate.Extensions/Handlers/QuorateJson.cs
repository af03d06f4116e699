using System.Diagnostics.CodeAnalysis;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Quorate.Extensions;

/// <summary>How messages, inputs and outputs are converted. Change it with <c>services.Configure&lt;QuorateJson&gt;</c>.</summary>
public sealed class QuorateJson
{
    internal static readonly QuorateJson Default = new();

    /// <summary>The web defaults. A trimmed application must add its context to the <c>TypeInfoResolverChain</c>.</summary>
    public JsonSerializerOptions Serializer { get; } = new(JsonSerializerDefaults.Web)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        TypeInfoResolver = JsonSerializer.IsReflectionEnabledByDefault ? Reflection() : JsonTypeInfoResolver.Combine(),
    };

    /// <exception cref="JsonException">The value is null, or does not fit the type.</exception>
    internal T Read<T>(JsonElement? value) =>
        (value ?? throw Missing<T>()).Deserialize(InfoOf<T>()) ?? throw Missing<T>();

    internal JsonElement Write<T>(T value) => JsonSerializer.SerializeToElement(value, InfoOf<T>());

    private static JsonException Missing<T>() => new($"Expected a {typeof(T).Name}, but the value is null.");

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "A trimmed application turns reflection off.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "A native application turns reflection off.")]
    private static DefaultJsonTypeInfoResolver Reflection() => new();

    private JsonTypeInfo<T> InfoOf<T>()
    {
        // Only options that are read-only cache their types.
        Serializer.MakeReadOnly();
        return (JsonTypeInfo<T>)Serializer.GetTypeInfo(typeof(T));
    }
}
