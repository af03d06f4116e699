using System.Collections;
using System.Globalization;
using System.Resources;

namespace Quorate.Dashboard.Resources;

/// <summary>The words of one circuit, in its own language; independent of the process's and the thread's culture.</summary>
/// <param name="clock">Gives the times within messages the user's time zone. Without it, they stay in UTC.</param>
public sealed class Text(TimeProvider? time = null, Clock? clock = null)
{
    public const string English = "en";
    public const string Chinese = "zh";

    private static readonly Dictionary<string, string> EnglishWords = WithStates(Load(isChinese: false));
    private static readonly Dictionary<string, string> ChineseWords = WithStates(Load(isChinese: true));

    private Dictionary<string, string> _words = EnglishWords;
    private DateTimeOffset? _shownAt;

    /// <summary><see cref="English"/> or <see cref="Chinese"/>; anything else becomes English.</summary>
    public string Language
    {
        get => _words == ChineseWords ? Chinese : English;
        set => _words = value == Chinese ? ChineseWords : EnglishWords;
    }

    private TimeFormat Times => Language == Chinese ? TimeFormat.Chinese : TimeFormat.English;

    /// <summary>The text of a key; a key that has none is shown itself, where a test and a reader will notice it.</summary>
    public string this[string key] => _words.GetValueOrDefault(key) ?? key;

    /// <summary>Formats string arguments with <see cref="Format.Name"/>, and 32-bit integers as counts.</summary>
    public string this[string key, params object?[] arguments] =>
        string.Format(CultureInfo.InvariantCulture, this[key], [.. arguments.Select(Formatted)]);

    /// <summary>Picks <c>key.one</c> or <c>key.other</c>; the number is argument 0.</summary>
    public string Count(string key, long number, params object?[] more) =>
        this[number == 1 ? $"{key}.one" : $"{key}.other", [Format.Number(number), .. more]];

    /// <summary>The label of a field that must be filled in.</summary>
    public string Required(string key, params object?[] arguments) => this["Form.RequiredField", this[key, arguments]];

    /// <inheritdoc cref="TimeFormat.Duration"/>
    public string Duration(TimeSpan? duration) => Times.Duration(duration);

    /// <summary>These words for a view of the past, in which every age runs up to the time that the view shows.</summary>
    /// <param name="at">Null for the present.</param>
    internal Text AsOf(DateTimeOffset? at) => at is null ? this : new(time) { _words = _words, _shownAt = at };

    /// <summary>The time since an event, without "ago". Two days or more are whole days.</summary>
    /// <param name="now">Null for the present.</param>
    internal string Age(DateTimeOffset at, DateTimeOffset? now = null)
    {
        var age = Elapsed(at, now);
        if (age.Days >= 2)
        {
            return this["Failures.Days", age.Days];
        }

        return Duration(age > TimeSpan.Zero ? age : TimeSpan.Zero);
    }

    /// <summary>The time from an event until <c>now</c>, or else until the present.</summary>
    internal TimeSpan Elapsed(DateTimeOffset at, DateTimeOffset? now = null) =>
        (now ?? _shownAt ?? (time ?? TimeProvider.System).GetUtcNow()) - at;

    /// <inheritdoc cref="TimeFormat.Seconds"/>
    public string Seconds(double? seconds) => Times.Seconds(seconds);

    /// <summary>A lag in seconds. A lower bound is worded as such, and an unknown lag is never shown as 0.</summary>
    internal string Lag(Estimate lag)
    {
        if (lag.IsUnknown)
        {
            return Format.Unknown;
        }

        return lag.IsAtLeast ? this["Lag.MoreThan", Seconds(lag.Value)] : Seconds(lag.Value);
    }

    /// <inheritdoc cref="Lag(Estimate)"/>
    internal string Lag(double? seconds, bool isAtLeast) =>
        Lag(seconds is { } known ? new(known, isAtLeast) : Estimate.Unknown);

    /// <inheritdoc cref="TimeFormat.Milliseconds"/>
    public string Milliseconds(double? value) => Times.Milliseconds(value);

    /// <summary>The words for a value of the contract; one that a newer gateway invented is shown as it is.</summary>
    public string Word(string group, string value) => _words.GetValueOrDefault($"{group}.{value}") ?? value;

    /// <summary>Translates one of <see cref="StateWords"/>.</summary>
    internal string State(string word) => Word("State", word);

    /// <summary>
    /// What one of <see cref="StateWords"/> means, and what to do; null if the word needs no explanation.
    /// </summary>
    internal string? MeaningOf(string word) => _words.GetValueOrDefault($"Meaning.{word}");

    internal bool Has(string key) => _words.ContainsKey(key);

    /// <summary>The translation of a text that the gateway or the client words in English; null in English, and if there is none.</summary>
    public string? Translation(string group, string code, params object?[] arguments) =>
        Language != English && _words.ContainsKey($"{group}.{code}") ? this[$"{group}.{code}", arguments] : null;

    /// <summary>Why somebody was not let in.</summary>
    /// <param name="problem">One of <see cref="SignInProblems"/>; null where it is none.</param>
    public string? SignInProblem(string? problem) => _words.GetValueOrDefault($"SignIn.Wrong.{problem}");

    /// <summary>Why the gateway refused: the words for its code, where there are any, around the detail that it gave.</summary>
    public string Refusal(string code, string detail) =>
        $"{string.Format(CultureInfo.InvariantCulture, _words.GetValueOrDefault($"Refusal.{code}") ?? "{0}", Format.Name(detail))} ({code})";

    /// <summary>The cause of a problem. In English the gateway says it, also of kinds that this console does not know.</summary>
    public string Of(HealthProblem problem)
    {
        if (CustomAlertWords.Of(problem, this) is { } custom)
        {
            return custom;
        }

        var cause = EvidenceWords.IsSurge(problem) ? EvidenceWords.Surge : problem.SpecificCause;
        var words = _words.GetValueOrDefault($"SystemCause.{cause}") ?? _words.GetValueOrDefault($"Problem.{problem.Kind}");
        if (words is null)
        {
            return Format.Name(problem.Message);
        }

        var sentence = string.Format(
            CultureInfo.InvariantCulture, words, NameOf(problem.Target), ProblemValue.Of(problem, this), problem.Detail);
        return sentence + EvidenceWords.Sentences(problem.Evidence, this) + FailureWords.Sentence(problem, this);
    }

    /// <summary>What to do about a problem. Only built-in advice is translated.</summary>
    public string AdviceOn(HealthProblem problem)
    {
        var words = _words.GetValueOrDefault($"SystemAdvice.{problem.SpecificCause}")
            ?? _words.GetValueOrDefault($"Advice.{problem.Kind}");
        return words is null || CauseAdvice.IsWritten(problem)
            ? problem.Advice
            : string.Format(CultureInfo.InvariantCulture, words, problem.Advice);
    }

    /// <summary>A translated summary of an event whose message has no translation; null in English.</summary>
    public string? What(EventView item) => Translate(item) is null && _words.GetValueOrDefault($"Event.{item.Topic}") is { } words
        ? string.Format(CultureInfo.InvariantCulture, words, Format.Name(item.Subject ?? ""))
        : null;

    /// <summary>The message of an event. Without a known code, it is the gateway's English text.</summary>
    public string Details(EventView item) =>
        AuditedAction.Of(item) is { } action ? this.Line(action) : Format.Name(Translate(item) ?? item.Message);

    /// <summary>The warnings of a membership change. A warning without a known code is the gateway's English text.</summary>
    public IEnumerable<string> WarningsOf(MemberChange change) =>
        change.Warnings.Select((warning, index) => Format.Name(Translate(change.CodedWarnings?.ElementAtOrDefault(index)) ?? warning));

    /// <summary>What stands at a chart when this happened; null: it explains nothing there.</summary>
    public string? Mark(EventView item) => _words.GetValueOrDefault($"Mark.{item.Topic}") is { } words
        ? string.Format(CultureInfo.InvariantCulture, words, Format.Name(item.Subject ?? ""))
        : null;

    private static object? Formatted(object? argument) => argument switch
    {
        string name => Format.Name(name),
        int count => Format.Number(count),
        _ => argument,
    };

    /// <summary>The subject of a problem in an attached system is an id, such as <c>cache/writes</c>.</summary>
    private string NameOf(ProblemTarget target) => target switch
    {
        { Rule: not null } or { IsAttached: false } => Format.Name(target.Subject ?? ""),
        { Name: null } => Format.Name(target.System),
        _ => this["Incident.ObjectIn", target.Name, target.System],
    };

    private string? Translate(EventView item)
    {
        if (item is not { Code: { } code, Arguments: { } arguments })
        {
            return null;
        }

        // An alert's message is a health problem, which has its own translation by kind.
        var message = new CodedMessage(code, arguments);
        var hasProblem = arguments.ContainsKey("problem") && arguments.ContainsKey("kind");
        return Translate(hasProblem ? message.With("problem", Of(AlertMessages.ProblemOf(item))) : message);
    }

    private string? Translate(CodedMessage? message)
    {
        if (clock is not null)
        {
            message = message?.WithTimes(clock.Second);
        }

        return message?.Render(
            code => Language == English ? MessageTemplates.English.GetValueOrDefault(code) : _words.GetValueOrDefault($"Message.{code}"),
            (number, format) => format switch { "b" => Format.Bytes(number), "ms" => Milliseconds(number), _ => Format.Number(number) });
    }

    /// <summary>Adds the keys of <see cref="StateWords"/>. One that a resource file defines too throws.</summary>
    private static Dictionary<string, string> WithStates(Dictionary<string, string> words)
    {
        foreach (var state in StateWords.All)
        {
            var word = words.GetValueOrDefault($"State.{state.English}", state.English);
            foreach (var key in state.Keys)
            {
                words.Add(key, word);
            }
        }

        return words;
    }

    /// <summary>Merges the resource files of one language. A key that two files define throws.</summary>
    private static Dictionary<string, string> Load(bool isChinese) => typeof(Text).Assembly.GetManifestResourceNames()
        .Where(name => name.EndsWith(".resources", StringComparison.Ordinal) && name.EndsWith(".zh.resources", StringComparison.Ordinal) == isChinese)
        .SelectMany(name => new ResourceSet(typeof(Text).Assembly.GetManifestResourceStream(name)!).Cast<DictionaryEntry>())
        .ToDictionary(entry => (string)entry.Key, entry => (string)entry.Value!);
}
