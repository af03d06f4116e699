using System.Collections.Concurrent;
using System.Reflection;
using Microsoft.AspNetCore.Http.Metadata;

namespace Quorate.Server.Platform.Api;

/// <summary>
/// Infers the metadata of a handler without compiling code. The framework would compile a binder for each parameter that
/// binds itself, which is more than 500 methods at every start. Such a parameter also describes itself, so the framework
/// needs to see only the others.
/// </summary>
internal static class HandlerMetadata
{
    private static readonly ConcurrentDictionary<Type, Action<ParameterInfo, EndpointBuilder>?> Describers = [];

    public static RequestDelegateMetadataResult Infer(MethodInfo handler, RequestDelegateFactoryOptions? options)
    {
        var others = new List<ParameterInfo>();
        foreach (var parameter in handler.GetParameters())
        {
            var describe = Describers.GetOrAdd(parameter.ParameterType, FindDescriber);
            if (describe is null)
            {
                others.Add(parameter);
            }
            else
            {
                describe(parameter, options!.EndpointBuilder!);
            }
        }

        return RequestDelegateFactory.InferMetadata(new Signature(handler, [.. others]), options);
    }

    private static Action<ParameterInfo, EndpointBuilder>? FindDescriber(Type type)
    {
        var bindsItself = type.GetInterface(typeof(IBindableFromHttpContext<>).Name) is not null;
        if (!bindsItself || !type.IsAssignableTo(typeof(IEndpointParameterMetadataProvider)))
        {
            return null;
        }

        var describe = typeof(HandlerMetadata).GetMethod(nameof(Describe), BindingFlags.Static | BindingFlags.NonPublic)!;
        return describe.MakeGenericMethod(type).CreateDelegate<Action<ParameterInfo, EndpointBuilder>>();
    }

    private static void Describe<T>(ParameterInfo parameter, EndpointBuilder endpoint)
        where T : IEndpointParameterMetadataProvider => T.PopulateMetadata(parameter, endpoint);

    /// <summary>A method with fewer parameters. It cannot be called.</summary>
    private sealed class Signature(MethodInfo method, ParameterInfo[] parameters) : MethodInfo
    {
        public override string Name => method.Name;

        public override Type ReturnType => method.ReturnType;

        public override ParameterInfo ReturnParameter => method.ReturnParameter;

        public override Type? DeclaringType => method.DeclaringType;

        public override Type? ReflectedType => method.ReflectedType;

        public override MethodAttributes Attributes => method.Attributes;

        public override RuntimeMethodHandle MethodHandle => method.MethodHandle;

        public override ICustomAttributeProvider ReturnTypeCustomAttributes => method.ReturnTypeCustomAttributes;

        public override ParameterInfo[] GetParameters() => parameters;

        public override MethodInfo GetBaseDefinition() => method.GetBaseDefinition();

        public override MethodImplAttributes GetMethodImplementationFlags() => method.GetMethodImplementationFlags();

        public override object[] GetCustomAttributes(bool inherit) => method.GetCustomAttributes(inherit);

        public override object[] GetCustomAttributes(Type attributeType, bool inherit) =>
            method.GetCustomAttributes(attributeType, inherit);

        public override bool IsDefined(Type attributeType, bool inherit) => method.IsDefined(attributeType, inherit);

        public override object Invoke(
            object? obj, BindingFlags invokeAttr, Binder? binder, object?[]? parameters, CultureInfo? culture) =>
            throw new NotSupportedException();
    }
}
