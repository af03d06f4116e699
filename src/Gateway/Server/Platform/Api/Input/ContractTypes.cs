using System.Reflection;

namespace Quorate.Server.Platform.Api.Input;

/// <summary>How the types of requests and responses appear in JSON.</summary>
internal static class ContractTypes
{
    public static PropertyInfo[] PropertiesOf(Type type) =>
        type.GetProperties(BindingFlags.Public | BindingFlags.Instance);

    public static string NameOf(PropertyInfo property) => JsonNamingPolicy.CamelCase.ConvertName(property.Name);

    /// <summary>The type of a list's or a page's items. Any other type is returned as it is.</summary>
    public static Type ItemTypeOf(Type type)
    {
        if (type.IsGenericType && type.GetGenericArguments() is [var item])
        {
            return item;
        }

        return type.GetElementType() ?? type;
    }

    public static bool IsContract(Type type) => type.IsClass && type.Assembly == typeof(Problem).Assembly;
}
