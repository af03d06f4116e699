using System.Text.Json.Serialization;

namespace Quorate.Gateway.Api;

/// <summary>The responses that <see cref="Answer{T}"/> writes with generated code. The options must match <see cref="ContractJson"/>.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Serialization, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(AcquireLockResponse))]
[JsonSerializable(typeof(RenewLockResponse))]
[JsonSerializable(typeof(ReleaseLockResponse))]
[JsonSerializable(typeof(PutKeyResponse))]
internal sealed partial class FrequentResponses : JsonSerializerContext;
