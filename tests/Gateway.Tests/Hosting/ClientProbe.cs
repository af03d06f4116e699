using System.Collections.Concurrent;
using System.ComponentModel;
using System.Reflection;
using System.Runtime.CompilerServices;
using Quorate.Client;
using Quorate.Server.Platform.Http;

namespace Quorate.Gateway.Tests.Hosting;

/// <summary>
/// Records the methods of the .NET clients that succeed in this process. <c>tests/Weaver</c> makes them report here. A call does not
/// count if it throws, if its task fails, or if its target or an argument is connected to anything but a real gateway.
/// </summary>
internal static class ClientProbe
{
    public const string Kind = "dotnet";

    private const string WeaverName = "QuorateProbe";
    private const BindingFlags OwnFields = BindingFlags.Instance | BindingFlags.NonPublic;

    /// <summary>
    /// The longest chain of fields to a connection: a lock provider, its lock client, its client, its HttpClient.
    /// </summary>
    private const int MaxDepth = 3;

    private static readonly FieldInfo Handler = typeof(HttpMessageInvoker).GetField("_handler", OwnFields)!;
    private static readonly ConcurrentDictionary<MethodBase, bool> Complete = new();

    /// <summary>The names of the assemblies under <c>src/Client</c>.</summary>
    public static IReadOnlyList<string> Packages { get; } =
    [
        .. from metadata in typeof(ClientProbe).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
           where metadata.Value == "ClientPackage"
           select metadata.Key,
    ];

    public static bool IsProbed(MethodBase method) =>
        method.GetCustomAttribute<CategoryAttribute>(inherit: false)?.Category == WeaverName;

    /// <summary>The record of any call.</summary>
    public static string NameOf(MethodBase method) =>
        $"{method.DeclaringType}.{method.Name}({string.Join(", ", method.GetParameters().Select(parameter => NameOf(parameter.ParameterType)))})";

    /// <summary>The record of a call that passed no optional argument.</summary>
    public static string NameWithDefaultsOf(MethodBase method) => $"{NameOf(method)} without its optional arguments";

    [ModuleInitializer]
    internal static void Listen()
    {
        if (Reach.Folder is not null)
        {
            AppContext.SetData(WeaverName, new Action<object?, MethodBase, object?, object?[]>(OnReturn));
        }
    }

    private static string NameOf(Type type) => type.IsGenericType
        ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GetGenericArguments().Select(NameOf))}>"
        : type.Name;

    private static void OnReturn(object? result, MethodBase method, object? target, object?[] arguments)
    {
        if (Complete.ContainsKey(method) || arguments.Append(target).Any(part => IsConnectedToFake(part, MaxDepth)))
        {
            return;
        }

        var hasDefaults = method.GetParameters().All(parameter => !IsSet(parameter, arguments[parameter.Position]));
        var completion = result as Task ?? Task.CompletedTask;
        completion.ContinueWith(
            _ => Record(method, hasDefaults),
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnRanToCompletion | TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    /// <summary>A cancellation token is ignored, because it is the only way to end a worker.</summary>
    private static bool IsSet(ParameterInfo parameter, object? argument) =>
        parameter.IsOptional && argument is not CancellationToken && !Equals(argument, parameter.DefaultValue);

    private static void Record(MethodBase method, bool hasDefaults)
    {
        Reach.Record(Kind, NameOf(method));
        if (hasDefaults)
        {
            Reach.Record(Kind, NameWithDefaultsOf(method));
            Complete[method] = true;
        }
    }

    private static bool IsConnectedToFake(object? part, int depth) => part switch
    {
        HttpClient http => !IsReal(Handler.GetValue(http), http.BaseAddress),
        LiveFeedOptions { GatewayUrl: { } url } feed when IsOfTest(url) => !GatewayProbe.IsListening(AddressOf(feed)),
        not null when depth > 0 && Packages.Contains(part.GetType().Assembly.GetName().Name) =>
            part.GetType().GetFields(OwnFields).Any(field => IsConnectedToFake(field.GetValue(part), depth - 1)),
        _ => false,
    };

    /// <summary>The probe never calls a delegate of the product, where each call selects the next gateway.</summary>
    private static bool IsOfTest(Delegate url) => url.Method.Module.Assembly == typeof(ClientProbe).Assembly;

    private static Uri? AddressOf(LiveFeedOptions feed)
    {
        try
        {
            return feed.GatewayUrl();
        }
        catch (InvalidOperationException)
        {
            // The feed's gateway has not started yet.
            return null;
        }
    }

    private static bool IsReal(object? handler, Uri? address) => handler switch
    {
        DelegatingHandler outer => IsReal(outer.InnerHandler, address),
        SocketsHttpHandler or HttpClientHandler => GatewayProbe.IsListening(address),
        _ => handler is InProcessHandler,
    };
}
