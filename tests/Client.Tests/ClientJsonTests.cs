using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Quorate.Client.Tests;

public sealed class ClientJsonTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public void Records_ThatTheClientNames_NeedNoReflection()
    {
        using var assembly = new PEReader(File.OpenRead(typeof(QuorateClient).Assembly.Location));
        var metadata = assembly.GetMetadataReader();
        var named = metadata.TypeReferences.Select(metadata.GetTypeReference).Select(type => typeof(Routes).Assembly.GetType($"{metadata.GetString(type.Namespace)}.{metadata.GetString(type.Name)}"));
        var answers = typeof(QuorateClient).GetMethods().SelectMany(method => method.ReturnType.GenericTypeArguments);
        var rows = typeof(SystemRow).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(SystemRow))).Select(row => typeof(Page<>).MakeGenericType(row));
        var records = named.Concat(answers).Concat(rows).OfType<Type>().Where(type => type is { IsSealed: true, ContainsGenericParameters: false } && type.GetMethod("<Clone>$") is not null).ToList();

        Assert.True(records.Count > 100);
        Assert.DoesNotContain(records, type => !ClientJson.Contract.TryGetTypeInfo(type, out _));
    }
}
