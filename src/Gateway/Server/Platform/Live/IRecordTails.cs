using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Platform.Live;

/// <summary>Tails the topics of attached systems.</summary>
internal interface IRecordTails
{
    /// <exception cref="BadHttpRequestException">The request is rejected. The first step of the result can also throw this.</exception>
    IAsyncEnumerable<TailMessage> Tail(string system, string topic, TailOptions options, Rights rights, CancellationToken cancel);
}
