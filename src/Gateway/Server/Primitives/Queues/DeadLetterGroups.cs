using Quorate.Core.StateMachine.Queues;

namespace Quorate.Server.Primitives.Queues;

/// <summary>
/// Groups a queue's dead letters by the pattern of their errors. The patterns are computed after the state has been
/// read, so that they delay no write.
/// </summary>
internal sealed class DeadLetterGroups(List<QueueMessage> messages, long total)
{
    public const string Field = "errorGroup";

    private const int MaxListed = 200;

    private readonly Dictionary<string, string> _groupsByError = [];

    /// <returns>Null if there is no such queue.</returns>
    public static DeadLetterGroups? Read(ClusterState state, string name) => state.Queues.Get(name) is { } queue
        ? new([.. queue.Browse(MessageState.Dead).Take(MessageQueue.MaxMoved)], queue.Dead)
        : null;

    /// <exception cref="InvalidArgumentException">The text cannot be the id of a group.</exception>
    public static string RequireId(string group) => group.Length == 16 && group.All(char.IsAsciiHexDigitLower)
        ? group
        : throw new InvalidArgumentException(Field, $"'{Field}' must be the id of one of the queue's groups of errors.");

    /// <summary>In the order of their ids.</summary>
    public IEnumerable<QueueMessage> Within(string group, long afterId = 0) =>
        messages.Where(message => message.Id > afterId && GroupOf(message) == group);

    public DeadLetterErrors Count()
    {
        var listed = messages.GroupBy(GroupOf)
            .OrderByDescending(group => group.Count()).ThenBy(group => group.Key, StringComparer.Ordinal)
            .Take(MaxListed).Select(Describe).ToList();
        return new(listed, messages.Count - listed.Sum(group => group.Count), messages.Count, total);
    }

    private static DeadLetterGroup Describe(IGrouping<string, QueueMessage> group)
    {
        var headlines = group.Select(message => ErrorPattern.TitleOf(ErrorPattern.HeadlineOf(message.Error))).Distinct().ToList();
        HashSet<int> differing = [];
        string? pattern = null;
        foreach (var other in headlines.Skip(1))
        {
            pattern = ErrorPattern.Common(headlines[0], other, differing);
        }

        var times = group.Select(message => Times.Of(message.Since)).ToList();
        return new(group.Key, headlines[0], times.Count, times.Min(), times.Max()) { Pattern = pattern };
    }

    private string GroupOf(QueueMessage message)
    {
        var error = message.Error ?? "";
        if (!_groupsByError.TryGetValue(error, out var group))
        {
            group = ErrorPattern.GroupOf(ErrorPattern.TitleOf(ErrorPattern.Of(error)));
            _groupsByError[error] = group;
        }

        return group;
    }
}
