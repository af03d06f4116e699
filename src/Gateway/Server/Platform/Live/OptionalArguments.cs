using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;

namespace Quorate.Server.Platform.Live;

/// <summary>
/// The hub's JSON protocol, in which arguments at the end of a call may be left out: they are null then. By itself the protocol refuses a call with
/// another number of arguments than the method has.
/// </summary>
internal sealed class OptionalArguments(JsonHubProtocol json, int maxPayloadBytes) : IHubProtocol
{
    public string Name => json.Name;

    public int Version => json.Version;

    public TransferFormat TransferFormat => json.TransferFormat;

    public bool IsVersionSupported(int version) => json.IsVersionSupported(version);

    public bool TryParseMessage(ref ReadOnlySequence<byte> input, IInvocationBinder binder, [NotNullWhen(true)] out HubMessage? message)
    {
        var before = input;
        if (!json.TryParseMessage(ref input, binder, out message))
        {
            HubBodyLimit.RequireRoom(input.Length, maxPayloadBytes);
            return false;
        }

        for (var left = 1; message is InvocationBindingFailureMessage failure && Types(binder, failure.Target) is { } types && left <= types.Count; left++)
        {
            var again = before;
            if (json.TryParseMessage(ref again, new First(binder, types.Count - left), out var shorter) && shorter is HubMethodInvocationMessage call)
            {
                object?[] arguments = [.. call.Arguments, .. new object?[left]];
                message = call is StreamInvocationMessage
                    ? new StreamInvocationMessage(call.InvocationId!, call.Target, arguments, call.StreamIds) { Headers = call.Headers }
                    : new InvocationMessage(call.InvocationId, call.Target, arguments, call.StreamIds) { Headers = call.Headers };
            }
        }

        return true;
    }

    public void WriteMessage(HubMessage message, IBufferWriter<byte> output) => json.WriteMessage(message, output);

    public ReadOnlyMemory<byte> GetMessageBytes(HubMessage message) => json.GetMessageBytes(message);

    private static IReadOnlyList<Type>? Types(IInvocationBinder binder, string method)
    {
        try
        {
            return binder.GetParameterTypes(method);
        }
        catch (HubException)
        {
            // There is no such method.
            return null;
        }
    }

    /// <summary>Knows only the first parameters of each method.</summary>
    private sealed class First(IInvocationBinder binder, int count) : IInvocationBinder
    {
        public Type GetReturnType(string invocationId) => binder.GetReturnType(invocationId);

        public IReadOnlyList<Type> GetParameterTypes(string methodName) => [.. binder.GetParameterTypes(methodName).Take(count)];

        public Type GetStreamItemType(string streamId) => binder.GetStreamItemType(streamId);
    }
}
