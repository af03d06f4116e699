namespace Quorate.Dashboard.Hosting;

/// <summary>What a request to the gateway can end with, in words for an operator.</summary>
internal static class Failures
{
    public static bool IsExpected(Exception exception) =>
        exception is QuorateException or HttpRequestException or TaskCanceledException or JsonException or InvalidOperationException;

    /// <summary>Does what may fail.</summary>
    /// <returns>Why it did, for an operator; null when it did not.</returns>
    public static async Task<string?> OfAsync(Func<Task> act, Text text)
    {
        try
        {
            await act();
            return null;
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            return Describe(exception, text);
        }
    }

    /// <summary>What is read; null when it is not there, or no longer.</summary>
    public static async Task<T?> UnlessGoneAsync<T>(this Task<T> read)
    {
        try
        {
            return await read;
        }
        catch (QuorateException gone) when (gone.Problem.Status == 404)
        {
            return default;
        }
    }

    public static string Describe(Exception exception, Text text) => exception switch
    {
        QuorateException { Problem.Extensions: { } members } when members.ContainsKey(StateLoading.ProblemMember) => text["Loading.Refusal"],
        QuorateException { Code: ErrorCodes.ActionRefused } refused =>
            text.Translation("Refusal", refused.Code, refused.Message) ?? Format.Name(refused.Message),
        QuorateException refused => text.Refusal(refused.Code, refused.Message),
        ExplainedException explained => explained.Message,
        TaskCanceledException => text["Failure.Timeout"],
        HttpRequestException unreachable => text["Failure.Unreachable", unreachable.Message],
        _ => text["Failure.Other", exception.Message],
    };

    /// <summary>Why the gateway has rejected the records of a strict request; null for any other error.</summary>
    public static string[]? FindingsOf(QuorateException error) =>
        error.Problem.Extensions?.TryGetValue(ProduceRequest.FindingsMember, out var findings) == true
            ? findings.Deserialize<string[]>()
            : null;

    /// <summary>Which regions a list lacks; null when it has all that were asked.</summary>
    public static string? Missing<T>(Page<T> page, Text text) =>
        page.Missing is null ? null : text["Region.Missing", string.Join(' ', page.Missing.Select(each => $"{each.Region}: {each.Detail}"))];
}

/// <summary>A failure whose message is already written for the user, in the user's language.</summary>
internal sealed class ExplainedException(string message, string? field = null) : InvalidOperationException(message)
{
    /// <summary>The <c>name</c> of the form field that shows the message.</summary>
    public string? Field { get; } = field;
}
