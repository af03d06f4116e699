using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Extensions;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(BusPayload))]
[JsonSerializable(typeof(QuorateCache.Entry))]
[JsonSerializable(typeof(QuorateHybridCache.Invalidation))]
internal sealed partial class StoredJson : JsonSerializerContext;
