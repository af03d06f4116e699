namespace Quorate.Contracts;

/// <summary>A request whose answer the gateway may hold back.</summary>
public interface IWaitingRequest
{
    /// <summary>For how many milliseconds at most; null: not at all.</summary>
    long? WaitMs { get; }
}
