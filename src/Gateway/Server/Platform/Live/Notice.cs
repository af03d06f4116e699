namespace Quorate.Server.Platform.Live;

/// <summary>Something that operators want to be told of.</summary>
/// <param name="Topic">What kind of thing happened: <c>system.lock.forced</c>.</param>
/// <param name="Severity"><see cref="Info"/>, <see cref="Warning"/> or <c>critical</c>.</param>
/// <param name="Subject">To which thing; null: to none in particular.</param>
/// <param name="Who">As in <see cref="EventView.Who"/>.</param>
public sealed record Notice(string Topic, string Severity, string? Subject, string Message, string? Who = null)
{
    public const string Info = "info";
    public const string Warning = "warning";

    internal Notice(string topic, string severity, string? subject, CodedMessage message, string? who = null)
        : this(topic, severity, subject, message.ToEnglish(), who) => Coded = message;

    /// <summary>Null if the message is free text.</summary>
    internal CodedMessage? Coded { get; }

    /// <summary>The end of a sentence about what an operator did.</summary>
    public static string Because(string? reason) => reason is null ? "" : $": {reason}";
}

/// <summary>Finds among the changes of the replicated state what operators want to be told of, and when it happened. Called with the mirror locked.</summary>
public sealed record NoticeSource(Action<MirrorChange, Action<HlcTimestamp, Notice>> Tell);

/// <summary>Is told of every change of the replicated state, with the mirror locked, before those who wait for changes are woken.</summary>
public interface IStateFollower
{
    void Note(MirrorChange change);
}
