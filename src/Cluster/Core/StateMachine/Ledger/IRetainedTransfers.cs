namespace Quorate.Core.StateMachine.Ledger;

/// <summary>Keeps finished transfers after the journal has evicted them.</summary>
internal interface IRetainedTransfers
{
    Transfer? Get(string id);

    void Add(long sequence, Transfer transfer);

    /// <summary>The payer of a new transfer from this account.</summary>
    string PayerOf(string account);

    /// <summary>Whether a payer whose markers count for this much has no room for a new transfer.</summary>
    bool IsFull(string payer, long markerBytes);
}
