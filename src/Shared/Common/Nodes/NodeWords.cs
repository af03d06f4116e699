namespace Quorate.Common.Nodes;

/// <summary>The English words for <see cref="NodeConditions"/>, in the gateway's messages and in the CLI.</summary>
internal static class NodeWords
{
    /// <summary>The fault of a member in Byzantine mode that is connected, but does not vote.</summary>
    public const string NotVoting = "not_voting";

    /// <returns>Words that can follow "is".</returns>
    public static string Of(string condition) => condition switch
    {
        NodeConditions.NotReachable => "not reachable from the gateway",
        NodeConditions.NoQuorum => "without a quorum",
        _ => condition.Replace('_', ' '),
    };
}
