namespace Quorate.Core.StateMachine.Ledger;

/// <summary>Keeps finished transfers after the journal has evicted them.</summary>
internal interface IRetainedTransfers
{
    Transfer? Get(string id);

    void Add(long sequence, Transfer transfer);
}
