using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Quorate.Cli;

/// <summary>
/// Gives the plain records of the contract a <see cref="RecordConverter{T}"/>. The generated metadata is faster for each object, but before the first one it
/// loads every type of the contract, and the JIT compiler instantiates some 300 generic methods. All other types keep the generated metadata.
/// </summary>
internal sealed class ReflectedRecords : IJsonTypeInfoResolver
{
    internal interface IConverter
    {
        JsonTypeInfo Describe(JsonSerializerOptions options);
    }

    /// <summary>Must precede the first request.</summary>
    public static void Install()
    {
        ClientJson.Contract.TypeInfoResolverChain.Insert(0, new ReflectedRecords());
        ClientJson.Contract.MakeReadOnly();
    }

    public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options) =>
        IsPlain(type, []) ? ((IConverter)Activator.CreateInstance(typeof(RecordConverter<>).MakeGenericType(type))!).Describe(options) : null;

    /// <summary>
    /// Whether the converter implements all that the record declares. The client finds a <see cref="NameAttribute"/> through the generated metadata of the
    /// record, and of the records that list it.
    /// </summary>
    private static bool IsPlain(Type type, HashSet<Type> seen)
    {
        if (!IsOfContract(type) || type is not { IsClass: true, IsSealed: true, IsArray: false } || type.GetConstructors().Length != 1
            || type.IsDefined(typeof(JsonAttribute)) || type.IsDefined(typeof(RequiredMemberAttribute)) || type.BaseType!.IsDefined(typeof(JsonAttribute)))
        {
            return false;
        }

        foreach (var property in seen.Add(type) ? type.GetProperties(BindingFlags.Public | BindingFlags.Instance) : [])
        {
            if (property.IsDefined(typeof(NameAttribute), inherit: false)
                || property.GetCustomAttributes(typeof(JsonAttribute), inherit: false) is not ([] or [JsonIgnoreAttribute or JsonExtensionDataAttribute])
                || (property.PropertyType.GenericTypeArguments is [var part] && IsOfContract(part) && !IsPlain(part, seen)))
            {
                return false;
            }
        }

        return true;
    }

    private static bool IsOfContract(Type type) => type.Assembly == typeof(Routes).Assembly;
}
