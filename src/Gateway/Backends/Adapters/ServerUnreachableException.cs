namespace Quorate.Gateway.Backends.Adapters;

/// <param name="cause">A sentence.</param>
internal sealed class ServerUnreachableException(string cause, Exception? inner = null)
    : IOException($"{Budget.Unreachable} {cause}", inner);
