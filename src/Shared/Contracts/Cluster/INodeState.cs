namespace Quorate.Contracts;

/// <summary>What the prediction of a quorum needs to know of a node.</summary>
internal interface INodeState
{
    string Id { get; }

    bool Voter { get; }

    string Condition { get; }

    bool CanTakeOver { get; }
}
